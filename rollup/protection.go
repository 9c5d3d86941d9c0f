package rollup

import (
	"context"
	"fmt"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
)

// A rollup with an encrypted mempool or fair ordering stores sequencer blocks after they have been put into fair order
// and decrypted (rule 11 in derive/doc.go). Derivation then reads them like any others.

// delivery is what one more sequencer block has produced.
type delivery struct {
	read   types.Height          // the height of that block
	next   types.Height          // the first block that is not complete
	blocks [][]*client.Namespace // the blocks that are complete now, with a namespace for each chain
}

// followProtected sends a delivery for every sequencer block, starting with first.
func (n *Node) followProtected(ctx context.Context, first types.Height, out chan<- delivery) error {
	var readers []*client.ProtectedReader
	for _, id := range n.namespaces() {
		readers = append(readers, n.from.Nodes.NewProtectedReader(n.from.Verifier, first, id, n.genesis.protection()))
	}
	ordered := make(chan []*client.Namespace)
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return n.followAll(ctx, readers[0].First(), ordered) })
	group.Go(func() error {
		join := deliveryJoin{readers: readers, complete: make([][]*client.Namespace, len(readers)), next: first}
		for {
			select {
			case <-ctx.Done():
				return ctx.Err()
			case namespaces := <-ordered:
				d, err := join.add(ctx, namespaces)
				if err == nil && d.read >= first {
					err = sendOrCancel(ctx, out, d)
				}
				if err != nil {
					return err
				}
			}
		}
	})
	return group.Wait()
}

// deliveryJoin holds back a sequencer block until it is complete for the rollup and for all its partners.
type deliveryJoin struct {
	readers  []*client.ProtectedReader
	complete [][]*client.Namespace // for each reader, the blocks that it has delivered, starting at next
	next     types.Height
}

func (j *deliveryJoin) add(ctx context.Context, namespaces []*client.Namespace) (delivery, error) {
	for i, reader := range j.readers {
		done, err := reader.Next(ctx, namespaces[i])
		if err != nil {
			return delivery{}, err
		}
		j.complete[i] = append(j.complete[i], done...)
	}
	count := len(j.complete[0])
	for _, blocks := range j.complete {
		count = min(count, len(blocks))
	}
	j.next += types.Height(count)
	d := delivery{read: namespaces[0].Height, next: j.next, blocks: make([][]*client.Namespace, count)}
	for i, blocks := range j.complete {
		for k := range count {
			d.blocks[k] = append(d.blocks[k], blocks[k])
		}
		clear(blocks[:count])
		j.complete[i] = blocks[count:]
	}
	return d, nil
}

// protectedSubmit returns the function with which the node submits a batch. It never falls back to sending the batch
// without the protection that the genesis requires. An overdue batch is encrypted once, so its copies have one hash.
func (n *Node) protectedSubmit() publishFunc {
	nodes, terms := n.from.Nodes, &n.genesis.Terms
	var encrypter *client.Encrypter
	if terms.Encrypted {
		encrypter = nodes.NewEncrypter(n.from.Verifier, terms.Namespace, terms.FairOrder)
	}
	return func(ctx context.Context, data []byte, overdue bool) (err error) {
		if encrypter != nil {
			if data, err = encrypter.Encrypt(ctx, data); err != nil {
				return fmt.Errorf("encrypt: %w", err)
			}
		}
		if terms.FairOrder {
			return nodes.SubmitFair(ctx, terms.Namespace, data)
		}
		submit := nodes.Submit
		if overdue {
			submit = nodes.Resubmit
		}
		_, err = submit(ctx, terms.Namespace, data)
		return err
	}
}
