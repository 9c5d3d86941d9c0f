package devnet

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// thief has an operator's key and no vault, and so can sign anything.
type thief struct {
	key      *bls.SecretKey
	domain   types.Domain
	operator types.Address  // whose key it is
	node     *client.Client // of the operator that is to notice
	peer     p2p.Peer       // the same one
	tables   *client.Chain
	events   *eventWriter
	patience time.Duration
}

// thiefOf steals an operator's key. An operator that users talk to will notice.
func (d *Network) thiefOf(victim int) *thief {
	node := d.unchangedOperators()[0]
	dupe := slices.Index(d.nodes, node)
	return &thief{key: d.operators[victim].key, domain: d.deployment.Domain(), operator: d.doubleSigner, node: node,
		peer: p2p.Peer{Operator: types.Address(d.l1.Account(accountOperators + dupe).Address),
			Socket: d.operators[dupe].socket},
		tables: d.tables, events: d.events, patience: d.patience()}
}

// Sign signs anything.
func (t *thief) Sign(s types.Statement) (types.Signature, error) {
	return t.key.Sign(t.domain.Digest(s)), nil
}

// makeEvidence connects under the operator's key and signs twice until there is evidence. The operator's own node keeps
// its other connections, so the chain loses no view over it; it will soon take this one back, and then the thief comes
// again.
func (t *thief) makeEvidence(ctx context.Context) (*schema.Evidence, error) {
	table, _, err := t.comingSlot(ctx)
	if err != nil {
		return nil, err
	}
	if _, ok := table.Index(t.operator); !ok {
		return nil, fmt.Errorf("operator %s is not in the stake table of epoch %d: its signatures mean nothing yet",
			t.operator, table.Epoch())
	}
	network, err := t.connect(table)
	if err != nil {
		return nil, err
	}
	own, cancel := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() { ended <- network.Run(own) }()
	found, err := t.signTwice(ctx, network)
	cancel()
	if end := <-ended; err == nil && !errors.Is(end, context.Canceled) {
		err = end
	}
	if err != nil {
		return nil, err
	}
	t.events.tell("evidence", map[string]any{"id": found.ID, "kind": found.Kind, "operator": found.Operator,
		"bytes": found.Bytes},
		"evidence %s: %s by operator %s, canonical bytes of %d", found.ID, found.Kind, found.Operator, len(found.Bytes))
	return found, nil
}

func (t *thief) connect(table *committee.Committee) (*p2p.Network, error) {
	identity, _, err := crypto.GenerateEd25519Key(rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("make a network identity: %w", err)
	}
	members := p2p.NewCommittees(t.domain, t.operator)
	members.Set(table)
	network, err := p2p.New(p2p.Config{Listen: []string{"127.0.0.1:0"}, Identity: identity, Domain: t.domain,
		Operator: t.operator, Signer: t,
		Members: members, Handler: func(context.Context, types.Address, p2p.Class, []byte) error { return nil },
		Log: zerolog.Nop(),
		Topics: []p2p.Topic{{Name: "evidence", MaxSize: 4096,
			Validate: func(context.Context, types.Address, []byte) error { return nil }}}})
	if err != nil {
		return nil, err
	}
	return network, network.SetPeers([]p2p.Peer{t.peer})
}

// slotsAhead is how far ahead of the chain the thief signs: votes of slots that are over for long are compared by
// nobody.
const slotsAhead = 8

// comingSlot is a slot that is not over yet, and its committee.
func (t *thief) comingSlot(ctx context.Context) (*committee.Committee, types.Slot, error) {
	status, err := t.node.Status(ctx)
	if err != nil {
		return nil, types.Slot{}, err
	}
	slot := types.Slot{Epoch: status.Epoch, Era: status.Era, View: status.View + slotsAhead}
	table, err := t.tables.Reached(ctx, t.node, slot.Epoch)
	return table, slot, err
}

// signTwice sends two votes for one slot again and again, and two for a later one when that is over, until there is
// evidence.
func (t *thief) signTwice(ctx context.Context, network *p2p.Network) (found *schema.Evidence, err error) {
	var slot types.Slot
	var votes [][]byte
	err = waitUntil(ctx, t.patience, func() (bool, error) {
		table, coming, err := t.comingSlot(ctx)
		if err != nil {
			return false, err
		}
		if votes == nil || slot.Epoch != coming.Epoch || slot.Era != coming.Era ||
			slot.View+20*slotsAhead < coming.View {
			slot = coming
			votes = t.twoVotes(table, slot)
		}
		for _, v := range votes { // ready before the connection is, which does not last
			if network.Broadcast(p2p.ClassConsensus, v) == 0 {
				return false, nil
			}
		}
		found = t.accused(ctx)
		return found != nil, nil
	})
	if err != nil {
		return nil, fmt.Errorf("no operator has evidence: %w", err)
	}
	return found, nil
}

// accused is the evidence against the operator that another one has; nil: none yet.
func (t *thief) accused(ctx context.Context) *schema.Evidence {
	var list []schema.Evidence
	if err := t.node.Get(ctx, "/v0/evidence", &list); err != nil {
		return nil
	}
	for i := range list {
		if list[i].Operator == t.operator {
			return &list[i]
		}
	}
	return nil
}

// twoVotes are two different votes of one key for one slot. They claim to follow the epoch's beginning: with a later
// rank, the timeouts that the operator's own node signs would be lies beside them (E3), and cost it a second slash.
func (t *thief) twoVotes(table *committee.Committee, slot types.Slot) (out [][]byte) {
	index, _ := table.Index(t.operator)
	for i := byte(1); i <= 2; i++ {
		vote := types.Vote{Slot: slot, Block: types.Keccak([]byte{i}), Justify: types.Rank{Epoch: slot.Epoch}}
		m := &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: vote, Signer: index}}
		m.Sig, _ = t.Sign(vote)
		out = append(out, types.EncodeMessage(m))
		t.events.tell("double_sign", map[string]any{"operator": t.operator, "slot": slot.String(), "block": vote.Block},
			"the key of %s signs a vote for slot %s and block %s", t.operator, slot, vote.Block.Short())
	}
	return out
}
