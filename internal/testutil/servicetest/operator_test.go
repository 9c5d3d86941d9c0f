//go:build unix

package servicetest

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// joinPair starts one of two operators, and returns the other's configuration. Every block needs the votes of both. The
// second operator keeps its files from one trial to the next.
func (l *lane) joinPair(cfg networkConfig) object {
	cfg.voters = 2
	n := l.useOwnNetwork(cfg)
	n.startOperator(l.workspace)
	return n.operatorSettings(l.workspace, n.members[1])
}

func (r *trial) operatorConfig(base, more object) string {
	own := r.settings(object{"operators": nil, "api": object{"listen": r.listen}})
	return r.config(with(with(base, own), more))
}

// votes is the job of an operator and of its signer. The chain must decide a transaction, and then a block that refers
// to a new Ethereum block.
func votes(r *trial) []step {
	n, tx := r.lane.net, newTransaction()
	head, err := n.l1.Client().BlockNumber(r.t.Context())
	must(r.t, err)
	return []step{submit(n.node, tx), serves(n.node, tx), func(ctx context.Context) error {
		height, err := n.node.Height(ctx)
		if err != nil {
			return err
		}
		header, err := n.node.Header(ctx, height-1)
		if err != nil {
			return err
		}
		return require(header.Words().Header.L1.Number > head, "no block refers to an Ethereum block after %d", head)
	}}
}

func openOperator(l *lane) program {
	base := l.joinPair(networkConfig{})
	flags := func(r *trial) []string { return []string{r.operatorConfig(base, nil)} }
	return program{job: votes, flags: flags, duringStall: nodeRejectsWork}
}

// splitSigner moves an operator's key to a remote signer. It returns the signer's configuration, and a function that
// returns the changes to the operator's.
func (l *lane) splitSigner(operator object) (object, func(*trial) object) {
	l.signer = freeAddress(l.t)
	l.espresso("signer", "certs", "--out", l.dir)
	signerCert, nodeCert := l.path("signer.crt"), l.path("node.crt")
	signer := with(operator["key"].(object), object{
		"deployment": l.net.file,
		"listen":     l.signer,
		"tls":        object{"certificate": signerCert, "key": l.path("signer.key"), "node_certificate": nodeCert},
	})
	return signer, func(r *trial) object {
		address := l.signer
		if len(r.fronts) > 0 {
			address = r.fronts[0].url
		}
		return object{"key": nil, "signer": object{
			"address":     address,
			"certificate": nodeCert,
			"key":         l.path("node.key"),
			"signer":      signerCert,
		}}
	}
}

func openOperatorWithSigner(l *lane) program {
	base := l.joinPair(networkConfig{})
	signer, changes := l.splitSigner(base)
	l.start("signer", "run", l.config(signer))
	return program{job: votes, flags: func(r *trial) []string { return []string{r.operatorConfig(base, changes(r))} }}
}

func openSigner(l *lane) program {
	base := l.joinPair(networkConfig{})
	node := freeAddress(l.t)
	base["api"] = object{"listen": node}
	signer, changes := l.splitSigner(base)
	nodeReports := func(*trial) step {
		return blamesDisk(func(ctx context.Context) error {
			_, err := fetch(ctx, web, http.MethodGet, "http://"+node+"/healthz", nil)
			return err
		})
	}
	return program{job: votes, duringStall: nodeReports, flags: func(r *trial) []string {
		r.start("operator", "run", r.config(with(base, changes(r))))
		return []string{r.config(signer), "--health-listen", r.listen}
	}}
}

// openLeader runs an operator with its optional dependencies. It must keep voting, and use a good relay or builder if
// it has one. The first epoch outlasts the test, so those need no checkpoints. The views are long, because a leader
// bans a builder that takes more than an eighth of a view.
func openLeader(l *lane) program {
	base := l.joinPair(networkConfig{epochBlocks: 16_384, viewTimeout: "8s"})
	l.espresso(l.account.sending("market", "deposit", "--amount=1", "--rpc", l.net.l1.HTTP(),
		"--deployment", l.net.file)...)
	flags := func(r *trial) []string {
		return []string{r.operatorConfig(base, object{
			"relays":   r.urls(relays.name),
			"builders": object{"urls": r.urls(blockBuilders.name), "patience": "1s"},
			"traces":   object{"collector": r.url(traceCollector.name), "share": 1},
		})}
	}
	return program{flags: flags, job: func(r *trial) []step {
		steps := votes(r)
		i := slices.IndexFunc(r.fronts, func(f *front) bool { return f.state() == good })
		if i < 0 {
			return steps
		}
		if r.dependency.name == relays.name {
			return append(steps, l.net.uploadsTo(r.fronts[i].url))
		}
		tx := newTransaction()
		return append(steps, submitToBuilder(web, r.fronts[i].url, tx), serves(l.net.node, tx))
	}}
}

// uploadsTo succeeds if a relay has the payload of a new block.
func (n *network) uploadsTo(relay string) step {
	return func(ctx context.Context) error {
		tx := newTransaction()
		tx.Data = append(tx.Data, make([]byte, 256<<10)...) // Small payloads are sent with the proposal.
		if err := submit(n.node, tx)(ctx); err != nil {
			return err
		}
		decided, err := n.node.Decided(ctx, tx.Hash(), time.Minute)
		if err != nil {
			return err
		}
		header, err := n.node.Header(ctx, types.Height(decided.BlockHeight))
		if err != nil {
			return err
		}
		_, err = fetch(ctx, web, http.MethodGet, relay+wire.PathPayloads+header.Words().Header.Payload.String(), nil)
		return err
	}
}
