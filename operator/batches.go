package operator

import (
	"fmt"
	"path/filepath"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/proposer"
	"github.com/espresso-avs/espresso/operator/store"
)

// maxTransactionBytes is the largest transaction in bytes of a payload that every leader of a chain has room for, and
// that a batch can carry. Larger ones would wait for ever.
func maxTransactionBytes(p types.Params) int {
	return min(batch.MaxBytes, int(p.MaxPayload/hotshot.FullPart))
}

// payloadLimit is what this node proposes at most. Others take leaders that make room for less for bribed (Rule R7(c)).
func (n *Node) payloadLimit() (int, error) {
	largest := int(n.deps.Start.Params.MaxPayload)
	if least := 2 * largest / hotshot.FullPart; n.cfg.Payload.MaxBytes < least {
		return 0, fmt.Errorf("payload.max_bytes: %d is less than every leader of this chain makes room for, write at "+
			"least %d", n.cfg.Payload.MaxBytes, least)
	}
	return min(n.cfg.Payload.MaxBytes, largest), nil
}

// backlogBlocks of a node's own batches may wait: one that is being ordered, one behind it, one on its way to
// everybody.
const backlogBlocks = 3

// newBatches wires the reliable mempool.
func (n *Node) newBatches(p *proposer.Pool) (*batches.Exchange, error) {
	x, err := batches.New(batches.Config{
		Self: n.self, Domain: n.deps.Start.Domain, Committees: n.tables, Crypto: verify.BLS{}, Signer: n.signer,
		Pool: p, Filled: p.Aged(), Chain: decidedIndex{n.disk},
		Network: batches.Link{Network: n.network, Operator: n.tables.Operator},
		Blame: func(a batch.Author, err error) {
			if operator, ok := n.tables.Operator(a.Epoch, a.Operator); ok && operator != n.self {
				n.network.Cut(operator, p2p.Reason(verify.BadSignature), err.Error())
			}
		},
		Dir: filepath.Join(n.cfg.DataDir, "batches"), Payload: maxTransactionBytes(n.deps.Start.Params),
		Decided: n.cfg.Payload.RememberDecided, Backlog: backlogBlocks * n.cfg.Payload.MaxBytes, Log: n.deps.Log,
		Bytes:  n.cfg.Payload.MaxBytes, // a batch in two blocks has its certificate verified by two leaders
		Gather: n.cfg.Consensus.ViewTimeout / 2,
	}, n.tables.Newest().N())
	if err != nil {
		return nil, err
	}
	x.Handle(n.network)
	return x, x.EnterEpoch(n.tip.Slot.Epoch)
}

// decidedIndex is the index of transactions as batches see it.
type decidedIndex struct{ disk *store.Store }

// Decided implements batches.Chain.
func (d decidedIndex) Decided(txs []types.Hash) ([]types.Hash, error) { return d.disk.Indexed(txs) }

// txLimit is the largest transaction that this node accepts.
func (n *Node) txLimit() int {
	return min(n.cfg.Payload.MaxTransaction, maxTransactionBytes(n.deps.Start.Params)-payload.PrefixSize)
}
