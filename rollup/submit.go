package rollup

import (
	"cmp"
	"context"
	"crypto/ecdsa"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/consensus/misc/eip1559"
	"github.com/ethereum/go-ethereum/core"
	"github.com/ethereum/go-ethereum/core/txpool"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/rpc"
	"github.com/holiman/uint256"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/rollup/derive"
)

const (
	// batchDelay is how long a batch waits for further transactions.
	batchDelay    = 20 * time.Millisecond
	resubmitAfter = 2 * derive.RetryWindow * time.Second
	batchBytes    = 128 << 10
	// fairCiphertextPause follows each submission of an encrypted rollup with fair ordering. Each of its batches is
	// padded to 16 KiB and sent in full to every operator, so an operator only accepts a few of them per second.
	fairCiphertextPause = 250 * time.Millisecond
	// paddingPause follows each submission of labeled batches or of runs of preconfirmations. Both are padded to 4 KiB,
	// so it limits the padding to about 40 kB per second.
	paddingPause = 100 * time.Millisecond
)

// publishFunc submits a batch to the sequencer. An overdue batch goes to several operators.
type publishFunc func(ctx context.Context, batch []byte, overdue bool) error

// submitter sends the pool's executable transactions to the sequencer, in nonce order. It resubmits a transaction for
// as long as the pool holds it. One goroutine owns the submitter.
type submitter struct {
	pool      *txpool.TxPool
	chain     *core.BlockChain
	publish   publishFunc
	overdue   func(submitted time.Time) // is called before a resubmission
	namespace types.NamespaceID
	key       *ecdsa.PrivateKey // signs batches; nil if the genesis lets anyone submit them
	gateway   *ethclient.Client // a node that may submit batches; nil if this node submits directly
	pause     time.Duration     // the wait after each submission
	labeled   bool              // the rules have labeled batches
	log       zerolog.Logger
	due       map[common.Hash]submittedTx
	failing   bool

	paddedSize   int       // the size to which batches are padded, or 0
	resubmitFrom time.Time // the earliest time for the next resubmission

	publishBlob func(context.Context, [][]byte) error // nil unless the node submits blobs
	blobsFrom   time.Time                             // the end of the backoff after a blob has failed
}

func (n *Node) newSubmitter() *submitter {
	terms := &n.genesis.Terms
	s := &submitter{
		pool:      n.chain.TxPool(),
		chain:     n.chain.BlockChain(),
		publish:   n.protectedSubmit(),
		overdue:   n.overdueReporter(),
		namespace: terms.Namespace,
		key:       n.from.Key,
		gateway:   n.from.Gateway,
		labeled:   terms.Version >= derive.Version3,
		log:       n.from.Log,
	}
	if s.gateway == nil {
		s.paddedSize = paddedSize(terms)
	}
	if terms.Blobs && s.gateway == nil {
		s.publishBlob = n.publishBlob
	}
	switch {
	case s.gateway != nil:
	case terms.Encrypted && terms.FairOrder:
		s.pause = fairCiphertextPause
	case s.labeled:
		s.pause = paddingPause
	}
	return s
}

func (s *submitter) run(ctx context.Context) error {
	return submitOnArrival(ctx, s.watchPool(ctx), s.pause, s.submitDue)
}

// submitOnArrival calls submit shortly after transactions arrive, until ctx ends. If submit reports that it had a
// batch, the next call waits for at least pause.
func submitOnArrival(ctx context.Context, arrivals <-chan struct{}, pause time.Duration,
	submit func(context.Context) bool) error {
	for {
		if submit(ctx) && pause > 0 {
			if err := clock.Sleep(ctx, pause); err != nil {
				return err
			}
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Second): // for resubmissions, and transactions that became executable
		case <-arrivals:
			if err := clock.Sleep(ctx, batchDelay); err != nil {
				return err
			}
		}
	}
}

// watchPool signals new transactions. It always drains the subscription, because the pool blocks on its subscribers.
func (s *submitter) watchPool(ctx context.Context) <-chan struct{} {
	events, out := make(chan core.NewTxsEvent, 64), make(chan struct{}, 1)
	subscription := s.pool.SubscribeTransactions(events, true)
	go func() {
		defer subscription.Unsubscribe()
		for {
			select {
			case <-ctx.Done():
				return
			case <-events:
				select {
				case out <- struct{}{}:
				default: // a signal is already pending
				}
			}
		}
	}()
	return out
}

// submitDue submits the transactions that are due, and reports whether there were any. It logs when submissions start
// to fail, and when they recover.
func (s *submitter) submitDue(ctx context.Context) bool {
	batches := s.batches(time.Now())
	for _, batch := range s.submitBlobs(ctx, batches) {
		err := s.submit(ctx, batch)
		if ctx.Err() != nil {
			break
		}
		if failing := err != nil; failing != s.failing {
			s.failing = failing
			if failing {
				s.log.Warn().Err(err).Msg("cannot submit transactions to the sequencer; retrying")
			} else {
				s.log.Info().Msg("submitting transactions to the sequencer again")
			}
		}
		if err != nil {
			break // the next wake-up tries again
		}
	}
	return len(batches) > 0
}

// pendingTx is an encoded transaction from the pool.
type pendingTx struct {
	hash common.Hash
	from common.Address
	raw  []byte

	nonce   uint64
	due     time.Time // the time of resubmission that it inherits from a replaced transaction, or zero
	overdue bool      // it, or an earlier transaction of its account, is being resubmitted
}

// size includes the label.
func (tx pendingTx) size() int { return len(tx.from) + len(tx.raw) }

// batches groups the transactions that need to be submitted or resubmitted now. It forgets those that have left the
// pool.
func (s *submitter) batches(now time.Time) [][]pendingTx {
	fee, _ := uint256.FromBig(eip1559.CalcBaseFee(s.chain.Config(), s.chain.CurrentBlock()))
	accounts, _ := s.pool.Pending(txpool.PendingFilter{BaseFee: fee})
	kept := make(map[common.Hash]submittedTx, len(s.due))
	signer := gethtypes.LatestSigner(s.chain.Config())
	var fresh []pendingTx
	var again [][]pendingTx
	for _, account := range s.byArrival(accounts) {
		var list []pendingTx
		overdue := false
		for _, lazy := range account {
			earlier, submitted := s.due[lazy.Hash]
			// An account's later transactions follow an overdue one, because they cannot have been executed either.
			if !overdue && (now.Before(earlier.due) || submitted && now.Before(s.resubmitFrom)) {
				kept[lazy.Hash] = earlier
				continue
			}
			if submitted && !overdue {
				s.overdue(earlier.due.Add(-resubmitAfter))
			}
			overdue = overdue || submitted
			tx := lazy.Resolve()
			if tx == nil {
				continue
			}
			raw, err := tx.MarshalBinary()
			from, senderErr := gethtypes.Sender(signer, tx)
			if err != nil || senderErr != nil {
				continue // cannot happen, because the pool has validated it
			}
			list = append(list, pendingTx{hash: lazy.Hash, from: from, raw: raw, nonce: tx.Nonce(), overdue: overdue})
		}
		if overdue {
			again = append(again, list)
		} else {
			fresh = append(fresh, list...)
		}
	}
	inheritDueTimes(fresh, s.due, kept)
	if s.due = kept; len(again) > 0 && s.paddedSize > 0 {
		s.resubmitFrom = now.Add(resubmitInterval)
	}
	return append(resubmission(again, s.paddedSize), splitBySize(fresh)...)
}

// splitBySize divides transactions into batches of at most batchBytes. A larger transaction gets its own batch.
func splitBySize(list []pendingTx) (out [][]pendingTx) {
	size := batchBytes
	for _, tx := range list {
		if size+tx.size() > batchBytes {
			out, size = append(out, nil), 0
		}
		out[len(out)-1], size = append(out[len(out)-1], tx), size+tx.size()
	}
	return out
}

// byArrival sorts accounts by the arrival of their first transaction that has not been submitted, so that the
// transactions that wait for the same batch keep their order. Accounts without such a transaction come first.
func (s *submitter) byArrival(accounts map[common.Address][]*txpool.LazyTransaction) [][]*txpool.LazyTransaction {
	type waiting struct {
		since time.Time
		txs   []*txpool.LazyTransaction
	}
	all := make([]waiting, 0, len(accounts))
	for _, txs := range accounts {
		w := waiting{txs: txs}
		for _, tx := range txs {
			if _, submitted := s.due[tx.Hash]; !submitted {
				w.since = tx.Time
				break
			}
		}
		all = append(all, w)
	}
	slices.SortFunc(all, func(a, b waiting) int { return a.since.Compare(b.since) })
	out := make([][]*txpool.LazyTransaction, len(all))
	for i, w := range all {
		out[i] = w.txs
	}
	return out
}

// submit sends a batch, in parts if necessary. A transaction that is too large by itself waits for its resubmission,
// so that it does not block the others.
func (s *submitter) submit(ctx context.Context, list []pendingTx) error {
	return sendInParts(list, exceedsSizeLimit, func(part []pendingTx) error {
		now := time.Now()
		if err := s.send(ctx, part, now); exceedsSizeLimit(err) && len(part) == 1 {
			s.log.Warn().Err(err).Stringer("tx", part[0].hash).Msg("a transaction is too large for the sequencer")
			s.markSubmitted(part, now)
			return nil
		} else if err != nil {
			return fmt.Errorf("submit %d transactions: %w", len(part), err)
		}
		s.markSubmitted(part, now)
		return nil
	})
}

func (s *submitter) markSubmitted(list []pendingTx, now time.Time) {
	for _, tx := range list {
		s.due[tx.hash] = submittedTx{slot: accountNonce{tx.from, tx.nonce}, due: cmp.Or(tx.due, now.Add(resubmitAfter))}
	}
}

// send submits transactions to the sequencer as one batch. If this node is not allowed to submit, it forwards them one
// by one to the gateway, a node that is.
func (s *submitter) send(ctx context.Context, list []pendingTx, now time.Time) error {
	if s.gateway != nil {
		for _, tx := range list {
			err := s.gateway.Client().CallContext(ctx, nil, "eth_sendRawTransaction", hexutil.Bytes(tx.raw))
			var rejection rpc.Error // for example, the gateway already has the transaction
			if err != nil && !errors.As(err, &rejection) {
				return err
			}
		}
		return nil
	}
	data, err := s.encode(list, now)
	if err != nil {
		return err
	}
	return s.publish(ctx, data, slices.ContainsFunc(list, func(tx pendingTx) bool { return tx.overdue }))
}

func (s *submitter) encode(list []pendingTx, now time.Time) ([]byte, error) {
	b := &derive.Batch{Salt: uint64(now.UnixNano())}
	var senders []common.Address
	for _, tx := range list {
		b.Transactions, senders = append(b.Transactions, tx.raw), append(senders, tx.from)
	}
	if s.labeled {
		b = b.Labeled(senders)
	}
	if s.key == nil {
		return b.Encode()
	}
	return b.Sign(s.namespace, s.key)
}
