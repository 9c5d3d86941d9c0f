package devnet

import (
	"bytes"
	"context"
	"fmt"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
)

// hubCheckpoints describes the checkpoints of blocks with hubs that the light client has accepted.
type hubCheckpoints struct {
	next    uint64 // the first L1 block that has not been read
	count   int
	epochs  map[types.Epoch]bool
	full    int                    // the number that were posted with a full certificate
	signers int                    // the most signers in one of those certificates
	signed  map[types.Address]bool // the signers of all full certificates up to these blocks, whether posted or not
}

func newHubCheckpoints() *hubCheckpoints {
	return &hubCheckpoints{epochs: map[types.Epoch]bool{}, signed: map[types.Address]bool{}}
}

// verifyHubs waits until the light client has accepted a block with hubs, and until every operator without a socket has
// signed a full certificate of such a block. It does nothing after the hubs were killed, because a leaf without a
// working hub cannot sign one.
func (d *session) verifyHubs(ctx context.Context) error {
	if d.cfg.killsHubs() {
		return nil
	}
	found := newHubCheckpoints()
	var missing []string
	if err := d.waitOnChain(ctx, func() (bool, error) {
		if err := d.readHubCheckpoints(ctx, found); err != nil {
			return false, err
		}
		missing = nil
		for i, o := range d.operators[:d.cfg.Operators] {
			if o.socket == enroll.NoSocket && !found.signed[types.Address(d.l1.Account(accountOperators+i).Address)] {
				missing = append(missing, o.name)
			}
		}
		return len(missing) == 0, nil
	}); err != nil {
		return fmt.Errorf("L1 has %d checkpoints of blocks with hubs, and the full certificates lack the leaves %v: %w",
			found.count, missing, err)
	}
	d.events.emit("hubs_proven", map[string]any{"checkpoints": found.count, "epochs": len(found.epochs),
		"full_certificates": found.full, "most_signers": found.signers},
		"L1 has %d checkpoints from %d epochs with hubs, and every leaf has signed a full certificate", found.count,
		len(found.epochs))
	return nil
}

// readHubCheckpoints adds the checkpoints that have become final since the last call.
func (d *Network) readHubCheckpoints(ctx context.Context, found *hubCheckpoints) error {
	at, err := d.chain.Finalized(ctx)
	if err != nil || at.Number < found.next {
		return err
	}
	list, err := registry.Checkpoints(ctx, d.chain, d.deployment, found.next, at)
	if err != nil {
		return err
	}
	found.next = at.Number + 1
	for _, posted := range list {
		header, err := d.nodes[0].Header(ctx, posted.Height)
		if err != nil {
			return err
		}
		if words := header.Words(); words.WithHubs() {
			found.count, found.epochs[words.Slot.Epoch] = found.count+1, true
			if err := d.readFullCertificates(ctx, posted, found); err != nil {
				return err
			}
		}
	}
	return nil
}

// readFullCertificates adds the signers of the recent full certificates with hubs, and notes whether the checkpoint
// was posted with one of them.
func (d *Network) readFullCertificates(ctx context.Context, posted registry.Checkpoint, found *hubCheckpoints) error {
	tx, _, err := d.l1.Client().TransactionByHash(ctx, common.Hash(posted.Tx))
	if err != nil {
		return err
	}
	list, err := aggregator.Node{Node: &operatorapi.Node{URL: d.urls()[0]}}.Full(ctx, posted.Height)
	if err != nil {
		return err
	}
	for _, c := range list {
		if !c.Child.WithHubs() {
			continue
		}
		table, err := d.tables.Reached(ctx, d.nodes[0], c.Child.Slot.Epoch)
		if err != nil {
			return err
		}
		for i := range c.Cert.Signers.All() {
			found.signed[table.Operator(i)] = true
		}
		if c.Parent.Height == posted.Height && bytes.Contains(tx.Data(), c.Cert.Sig[:]) {
			found.full, found.signers = found.full+1, max(found.signers, c.Cert.Signers.Count())
		}
	}
	return nil
}
