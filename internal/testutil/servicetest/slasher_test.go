//go:build unix

package servicetest

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// witness is a sequencer node that has evidence which no other node has, so only one lane's service can act on it.
type witness struct {
	net      *network
	offender *member
	latest   atomic.Pointer[schema.Evidence]
}

// useWitness makes a witness the lane's sequencer node.
func (l *lane) useWitness(offender *member) *witness {
	out := &witness{net: l.net, offender: offender}
	routes := http.NewServeMux()
	routes.Handle("/", proxy(l.api))
	routes.HandleFunc("/v0/evidence", func(w http.ResponseWriter, _ *http.Request) {
		list := []*schema.Evidence{}
		if e := out.latest.Load(); e != nil {
			list = append(list, e)
		}
		respond(w, http.StatusOK, list)
	})
	routes.HandleFunc("/v0/evidence/stream", func(w http.ResponseWriter, r *http.Request) {
		var sent *schema.Evidence
		stream(w, r, func() []byte {
			if e := out.latest.Load(); e != nil && e != sent {
				sent = e
				return encode(e)
			}
			return nil
		})
	})
	server := httptest.NewServer(routes)
	l.t.Cleanup(server.Close)
	l.api = server.URL
	return out
}

// signTwice gives the witness two conflicting votes of the offender, once the epoch has begun.
func (w *witness) signTwice(epoch types.Epoch) step {
	return func(ctx context.Context) error {
		table, err := w.net.committee(ctx, epoch)
		if err != nil {
			return err
		}
		operator := types.Address(w.offender.Address)
		index, _ := table.Index(operator)
		vote := func(block byte) evidence.SignedStatement {
			v := types.Vote{Slot: types.Slot{Epoch: epoch, View: 1}, Block: types.Hash{block}}
			v.Justify.Epoch = epoch
			signature, _ := w.offender.Sign(v)
			return evidence.SignedStatement{Statement: v, Signers: types.NewBitmap(index), Sig: signature}
		}
		e, err := evidence.New(w.offender.domain, evidence.TwoVotes, index, vote(1), vote(2))
		if err == nil {
			w.latest.Store(&schema.Evidence{ID: e.ID(operator), Operator: operator, Bytes: e.Encode()})
		}
		return err
	}
}

// slasherConfig also removes the evidence of the previous trial.
func (w *witness) slasherConfig(r *trial) string {
	w.latest.Store(nil)
	return r.config(r.settings(object{"data_dir": "data", "account": r.accountSettings(), "listen": r.listen}))
}

// openSlasher runs a slasher, which must get an offender's stake slashed in EigenLayer.
func openSlasher(l *lane) program {
	w, d := l.useWitness(l.takeIdleOperator()), l.net.deployment
	manager, err := AllocationManager.NewAllocationManagerCaller(d.AllocationManager, l.net.l1.Client())
	must(l.t, err)
	stake := func(ctx context.Context) (uint64, error) {
		return manager.GetMaxMagnitude(&bind.CallOpts{Context: ctx}, w.offender.Address, d.Strategies[0])
	}
	flags := func(r *trial) []string { return []string{w.slasherConfig(r), "--broadcast"} }
	var unused types.Epoch // An operator is only slashed once for the votes of an epoch.
	return program{flags: flags, job: func(r *trial) []step {
		before, err := stake(r.t.Context())
		must(r.t, err)
		status, err := l.net.node.Status(r.t.Context())
		must(r.t, err)
		epoch := max(unused, status.Epoch)
		unused = epoch + 1
		return []step{w.signTwice(epoch), func(ctx context.Context) error {
			after, err := stake(ctx)
			return cmp.Or(err, require(after < before, "the offender has not been slashed"))
		}}
	}}
}

// openSlasherWatch runs a watcher, which must verify and print an offense in a new epoch.
func openSlasherWatch(l *lane) program {
	w := l.useWitness(l.net.members[0])
	flags := func(r *trial) []string {
		return []string{w.slasherConfig(r), "--operator", w.offender.Address.Hex(), "--listen", r.listen}
	}
	return program{flags: flags, printsResults: true, job: func(r *trial) []step {
		return []step{w.signTwice(l.net.unknownEpoch(r.workspace)), func(context.Context) error {
			warning := fmt.Appendf(nil, "(case %s,", w.latest.Load().ID)
			return require(bytes.Contains(r.process.output(), warning), "no warning was printed")
		}}
	}}
}
