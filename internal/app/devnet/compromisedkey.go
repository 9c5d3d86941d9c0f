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
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// compromisedKey signs with an operator's key but without slashing protection, so it can sign anything.
type compromisedKey struct {
	key         *bls.SecretKey
	domain      types.Domain
	operator    types.Address  // the owner of the key
	node        *client.Client // API of the operator that receives the votes
	peer        p2p.Peer       // p2p address of the same operator
	tables      *client.Chain
	events      *eventWriter
	waitTimeout time.Duration
}

// compromise returns the key of the given operator, set up to send its votes to an operator that the scenario leaves
// untouched.
func (d *Network) compromise(victim int) *compromisedKey {
	node := d.stableOperators()[0]
	witness := slices.Index(d.nodes, node)
	return &compromisedKey{key: d.operators[victim].key, domain: d.deployment.Domain(), operator: d.doubleSigner,
		node: node,
		peer: p2p.Peer{Operator: types.Address(d.l1.Account(accountOperators + witness).Address),
			Socket: d.operators[witness].socket},
		tables: d.tables, events: d.events, waitTimeout: d.waitTimeout()}
}

// Sign signs any statement without checks.
func (c *compromisedKey) Sign(s types.Statement) (types.Signature, error) {
	return c.key.Sign(c.domain.Digest(s)), nil
}

// makeEvidence connects as the operator and signs twice until the receiver has evidence. The operator's own node keeps
// its other connections, so no view is lost. That node soon restores this connection, and makeEvidence then connects
// again.
func (c *compromisedKey) makeEvidence(ctx context.Context) (*schema.Evidence, error) {
	table, _, err := c.upcomingSlot(ctx)
	if err != nil {
		return nil, err
	}
	if _, ok := table.Index(c.operator); !ok {
		return nil, fmt.Errorf("operator %s is not in the stake table of epoch %d, so its signatures are not "+
			"slashable yet",
			c.operator, table.Epoch())
	}
	network, err := c.connect(table)
	if err != nil {
		return nil, err
	}
	own, cancel := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() { ended <- network.Run(own) }()
	found, err := c.signTwice(ctx, network)
	cancel()
	if end := <-ended; err == nil && !errors.Is(end, context.Canceled) {
		err = end
	}
	if err != nil {
		return nil, err
	}
	c.events.emit("evidence", map[string]any{"id": found.ID, "kind": found.Kind, "operator": found.Operator,
		"bytes": found.Bytes},
		"evidence %s: %s by operator %s, %d bytes", found.ID, found.Kind, found.Operator, len(found.Bytes))
	return found, nil
}

func (c *compromisedKey) connect(table *committee.Committee) (*p2p.Network, error) {
	identity, _, err := crypto.GenerateEd25519Key(rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("generate a network identity: %w", err)
	}
	members := p2p.NewCommittees(c.domain, c.operator)
	members.Set(table)
	network, err := p2p.New(p2p.Config{Listen: []string{"127.0.0.1:0"}, Identity: identity, Domain: c.domain,
		Operator: c.operator, Signer: c,
		Members: members, Handler: func(context.Context, types.Address, p2p.Class, []byte) error { return nil },
		Log: zerolog.Nop(),
		Topics: []p2p.Topic{{Name: "evidence", MaxSize: 5120,
			Validate: func(context.Context, types.Address, []byte) error { return nil }}}})
	if err != nil {
		return nil, err
	}
	return network, network.SetPeers([]p2p.Peer{c.peer})
}

// slotsAhead is the number of views by which the conflicting votes are ahead of the chain, because nodes do not look
// for double votes in old views.
const slotsAhead = 8

// upcomingSlot returns a slot (the position of a vote in consensus) in the near future, and its committee.
func (c *compromisedKey) upcomingSlot(ctx context.Context) (*committee.Committee, types.Slot, error) {
	status, err := c.node.Status(ctx)
	if err != nil {
		return nil, types.Slot{}, err
	}
	slot := types.Slot{Epoch: status.Epoch, Era: status.Era, View: status.View + slotsAhead}
	table, err := c.tables.Reached(ctx, c.node, slot.Epoch)
	return table, slot, err
}

// signTwice repeatedly sends two conflicting votes for one view until the receiver has evidence of it. If the view
// becomes too old, it signs two votes for a later one.
func (c *compromisedKey) signTwice(ctx context.Context, network *p2p.Network) (found *schema.Evidence, err error) {
	var slot types.Slot
	var votes [][]byte
	_, first, err := c.upcomingSlot(ctx)
	if err != nil {
		return nil, err
	}
	err = waitUntil(ctx, c.waitTimeout, func() (bool, error) {
		if found = c.findEvidence(ctx, first.Epoch); found != nil {
			return true, nil
		}
		table, coming, err := c.upcomingSlot(ctx)
		if err != nil {
			return false, err
		}
		if votes == nil || slot.Epoch != coming.Epoch || slot.Era != coming.Era ||
			slot.View+20*slotsAhead < coming.View {
			slot = coming
			votes = c.twoVotes(table, slot)
		}
		for _, v := range votes { // signed in advance, because the connection is short-lived
			if network.Broadcast(p2p.ClassConsensus, v) == 0 {
				return false, nil
			}
		}
		return false, nil
	})
	if err != nil {
		return nil, fmt.Errorf("the receiving operator has no evidence: %w", err)
	}
	return found, nil
}

// findEvidence returns the receiver's evidence against the key's owner, or nil if there is none yet. It ignores
// the offenses of epochs before since, which an earlier run has committed. If the first vote conflicts with a
// certificate, it waits until the second one has replaced that, because only two votes can be submitted in a dry run.
func (c *compromisedKey) findEvidence(ctx context.Context, since types.Epoch) *schema.Evidence {
	var list []schema.Evidence
	if err := c.node.Get(ctx, "/v0/evidence", &list); err != nil {
		return nil
	}
	for i := range list {
		e, err := evidence.Decode(list[i].Bytes)
		if err == nil && e.Provable() && list[i].Operator == c.operator && list[i].Slot.Epoch >= since {
			return &list[i]
		}
	}
	return nil
}

// twoVotes returns two conflicting votes for one slot. Both claim that the parent's certificate (Justify) is from the
// start of the epoch. With a later one, the timeout messages of the operator's own node would report a lower
// certificate than these votes did. That is another offense (E3), and would cause a second slash.
func (c *compromisedKey) twoVotes(table *committee.Committee, slot types.Slot) (out [][]byte) {
	index, _ := table.Index(c.operator)
	for i := byte(1); i <= 2; i++ {
		vote := types.Vote{Slot: slot, Block: types.Keccak([]byte{i}), Justify: types.Rank{Epoch: slot.Epoch}}
		m := &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: vote, Signer: index}}
		m.Sig, _ = c.Sign(vote)
		out = append(out, types.EncodeMessage(m))
		c.events.emit("double_sign", map[string]any{"operator": c.operator, "slot": slot.String(), "block": vote.Block},
			"the key of %s signs a vote for slot %s and block %s", c.operator, slot, vote.Block.Short())
	}
	return out
}
