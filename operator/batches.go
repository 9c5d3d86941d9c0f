package operator

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/proposer"
	"github.com/espresso-avs/espresso/operator/store"
)

// maxTransactionBytes returns the size of the largest encoded transaction that fits into every leader's payload, and
// into a batch (a group of pending transactions that a quorum stores). A larger transaction might never be ordered.
func maxTransactionBytes(p types.Params) int {
	return min(batch.MaxBytes, int(p.MaxPayload/hotshot.FullPart))
}

// payloadLimit returns the size of the largest payload that this node proposes. It returns an error if the configured
// limit is so low that other operators would suspect this leader of censorship (Rule R7(c)).
func (n *Node) payloadLimit() (int, error) {
	largest := int(n.deps.Start.Params.MaxPayload)
	if least := 2 * largest / hotshot.FullPart; n.cfg.Payload.MaxBytes < least {
		return 0, fmt.Errorf("payload.max_bytes: %d is below the minimum for leaders of this chain; set it to at "+
			"least %d", n.cfg.Payload.MaxBytes, least)
	}
	return min(n.cfg.Payload.MaxBytes, largest), nil
}

// backlogBlocks is how many blocks' worth of its own transaction batches a node may have pending. One block is being
// ordered, one is next, and one is being distributed.
const backlogBlocks = 3

// newBatches creates the batch exchange, which has a quorum store pending transactions in groups called batches.
func (n *Node) newBatches(p *proposer.Pool) (*batches.Exchange, error) {
	holders := batches.NewHolders(n.tables)
	x, err := batches.New(batches.Config{
		Self: n.self, Domain: n.deps.Start.Domain, Committees: holders, Crypto: n.deps.crypto(), Signer: n.signer,
		Pool: p, Filled: p.Aged(), Chain: decidedIndex{n.disk}, Peers: n.deps.batchPeers(n.network),
		Network: batches.Link{Network: n.network, Operator: holders.Operator}, IsRelayed: n.network.IsRelayed,
		Blame: func(a batch.Author, err error) {
			if operator, ok := holders.Operator(a.Epoch, a.Operator); ok && operator != n.self {
				n.network.Cut(operator, p2p.Reason(verify.BadSignature), err.Error())
			}
		},
		Dir: filepath.Join(n.cfg.DataDir, "batches"), Payload: maxTransactionBytes(n.deps.Start.Params),
		Decided: n.cfg.Payload.RememberDecided, Backlog: backlogBlocks * n.cfg.Payload.MaxBytes, Log: n.deps.Log,
		// A batch of transactions must fit into one block. If it spanned two, two leaders would have to verify the
		// certificate that shows that a quorum stores it.
		Bytes:  n.cfg.Payload.MaxBytes,
		Gather: n.cfg.Consensus.ViewTimeout / 2,
		Epoch:  batch.TermOf(&n.tip.Words),
		Recent: func() types.Epoch { return n.indexer.RecentTerm() },
	}, batches.Count(n.tables.Newest()))
	if err != nil {
		return nil, err
	}
	x.Handle(n.network)
	n.registry.MustRegister(x.Metrics()...)
	return x, nil
}

// removeBatches deletes the pending batches before the node starts with a new store or from a checkpoint. Nothing then
// shows which blocks contain their transactions. The indexer could skip those blocks, and this node would propose the
// transactions again.
func (n *Node) removeBatches() error {
	err := errors.Join(os.RemoveAll(filepath.Join(n.cfg.DataDir, "batches")), atomicfile.SyncDir(n.cfg.DataDir))
	if err != nil {
		return fmt.Errorf("remove the batches of an earlier store: %w", err)
	}
	return nil
}

// decidedIndex adapts the transaction index to batches.Chain.
type decidedIndex struct{ disk *store.Store }

// Decided implements batches.Chain.
func (d decidedIndex) Decided(txs []types.Hash) ([]types.Hash, error) { return d.disk.Indexed(txs) }

// txLimit returns the size of the largest transaction that this node accepts.
func (n *Node) txLimit() int {
	return min(n.cfg.Payload.MaxTransaction, maxTransactionBytes(n.deps.Start.Params)-payload.PrefixSize)
}
