//go:build unix

package servicetest

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/builders"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// openRelay runs a relay, which must accept a leader's payload in a new epoch, and serve it.
func openRelay(l *lane) program {
	flags := func(r *trial) []string {
		return []string{r.config(r.settings(object{"data_dir": "data", "listen": r.listen}))}
	}
	rejects := func(r *trial) step {
		return blamesDisk(func(ctx context.Context) error {
			_, err := r.request(ctx, http.MethodPut, wire.PathPayloads+types.Hash{1}.String(), []byte{0})
			return err
		})
	}
	return program{flags: flags, duringStall: rejects, job: func(r *trial) []step {
		epoch, tx := l.net.unknownEpoch(r.workspace), newTransaction()
		var path string
		upload := func(ctx context.Context) error {
			status, err := l.net.statusIn(ctx, epoch)
			if err == nil {
				path, err = r.upload(ctx, status.Epoch, tx)
			}
			return err
		}
		return []step{upload, func(ctx context.Context) error {
			document, err := r.request(ctx, http.MethodGet, path, nil)
			return cmp.Or(err, require(bytes.Contains(document, tx.Data), "the relay returned another payload"))
		}}
	}}
}

func (r *trial) logIn(ctx context.Context, epoch types.Epoch) (wire.Session, error) {
	challenge, err := decode[wire.Challenge](r.request(ctx, http.MethodGet, wire.PathChallenge, nil))
	if err != nil {
		return wire.Session{}, err
	}
	leader, expiry := r.lane.net.members[0], uint64(time.Now().Add(30*time.Second).Unix())
	login := wire.Login{Operator: types.Address(leader.Address), Epoch: epoch, Expiry: expiry}
	login.Challenge = challenge.Challenge
	login.Signature, _ = leader.Sign(wire.Auth(challenge.Relay, epoch, expiry, challenge.Challenge))
	return decode[wire.Session](r.request(ctx, http.MethodPost, wire.PathSessions, encode(login)))
}

// upload sends a payload to the relay as a leader does, and returns its path.
func (r *trial) upload(ctx context.Context, epoch types.Epoch, tx payload.Transaction) (string, error) {
	session, err := r.logIn(ctx, epoch)
	if err != nil {
		return "", err
	}
	document := new(wire.Document)
	if document.Payload, document.Namespaces, err = payload.Build([]payload.Transaction{tx}, 1<<10); err != nil {
		return "", err
	}
	commitment, err := r.lane.net.commit(ctx, epoch, document)
	if err != nil {
		return "", err
	}
	path := wire.PathPayloads + commitment.String()
	_, err = r.request(ctx, http.MethodPut, fmt.Sprintf("%s?epoch=%d", path, epoch), wire.EncodeDocument(document),
		"Authorization", "Bearer "+session.Token, "Content-Type", wire.MediaType)
	return path, err
}

func (n *network) commit(ctx context.Context, epoch types.Epoch, d *wire.Document) (types.Hash, error) {
	table, err := n.committee(ctx, epoch)
	if err != nil {
		return types.Hash{}, err
	}
	params, err := savoiardi.NewParams(table.Weights())
	if err != nil {
		return types.Hash{}, err
	}
	encoder, err := savoiardi.NewEncoder(params)
	if err != nil {
		return types.Hash{}, err
	}
	claim, err := encoder.Encode(d.Payload, payload.HashTable(d.Namespaces), params.KeepNone())
	return claim.Commitment, err
}

// openBuilder runs a builder. In a new epoch, it must sell the leader a payload with a transaction that it accepted
// during the fault. It must also know of a transaction that was decided during the fault.
func openBuilder(l *lane) program {
	flags := func(r *trial) []string {
		return []string{r.config(r.settings(object{"listen": r.listen, "account": l.account.keyFiles()}))}
	}
	rejects := func(r *trial) step { return blamesDisk(submitToBuilder(r.web, "http://"+r.listen, newTransaction())) }
	return program{flags: flags, duringStall: rejects, job: func(r *trial) []step {
		epoch, url := l.net.unknownEpoch(r.workspace), "http://"+r.listen
		pending, decided := newTransaction(), newTransaction()
		rejects := func(ctx context.Context) error {
			err := submitToBuilder(r.web, url, decided)(ctx)
			return require(strings.Contains(fmt.Sprint(err), "already finalized"), "a decided transaction: %v", err)
		}
		return []step{submit(l.net.node, decided), submitToBuilder(r.web, url, pending), r.buy(epoch, pending), rejects}
	}}
}

func submitToBuilder(via *http.Client, url string, tx payload.Transaction) step {
	return func(ctx context.Context) error {
		body := encode(builders.Transaction{Namespace: tx.Namespace, Payload: tx.Data})
		_, err := fetch(ctx, via, http.MethodPost, url+builders.PathTransactions, body)
		return err
	}
}

// buy succeeds if the leader can buy a payload with tx, in the given epoch or later.
func (r *trial) buy(epoch types.Epoch, tx payload.Transaction) step {
	leader := r.lane.net.members[0]
	return func(ctx context.Context) error {
		status, err := r.lane.net.statusIn(ctx, epoch)
		if err != nil {
			return err
		}
		buyer, err := builders.NewBuyer(builders.BuyerConfig{
			Builders: []string{"http://" + r.listen},
			Domain:   leader.domain,
			Self:     types.Address(leader.Address),
			Signer:   leader,
			Escrow:   fullEscrow{},
			Patience: time.Minute,
			Now:      time.Now,
			HTTP:     r,
		})
		if err != nil {
			return err
		}
		slot := types.Slot{Epoch: status.Epoch, Era: status.Era, View: status.View + 1}
		bought, err := buyer.Buy(ctx, slot, types.Hash{1}, types.Height(status.Height+3), 1<<20)
		if err != nil {
			return err
		}
		return require(bytes.Contains(bought.Payload, tx.Data), "the payload lacks the transaction")
	}
}

type fullEscrow struct{ builders.Escrow }

func (fullEscrow) Available(context.Context, types.Address) (uint64, error) { return 1e18, nil }
