package explorer

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/ethereum/go-ethereum/common/lru"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/optional"
)

// One scan ends at the first of these limits. It always finishes the block that it has started.
const (
	scanBlocks = 4096
	scanBytes  = 8 << 20
	scanTime   = 250 * time.Millisecond
)

const (
	// idleFactor sets the pause after a scan, as a multiple of the scan's duration. All scans together therefore use at
	// most a quarter of one core, however many clients there are.
	idleFactor = 3
	// payloadTimeout limits the wait for a payload that an operator has to fetch from its peers.
	payloadTimeout = time.Second
	cachedPages    = 64
	previewBytes   = 96
)

// Archive is the source of a Scanner's blocks and payloads.
type Archive interface {
	Chain
	Payload(ctx context.Context, height types.Height) ([]byte, error)
}

// PartialArchive is an Archive that may store only some namespaces of each payload.
type PartialArchive interface {
	// KeptNamespaces returns the namespaces that are stored, or nothing if complete payloads are stored.
	KeptNamespaces() []types.NamespaceID
	Prove(ctx context.Context, height types.Height, namespace types.NamespaceID) (*payload.Proof, error)
}

// Scanner lists, searches and decodes transactions by reading payloads on demand. It has no index, so junk in a
// namespace costs nothing until a client searches through it. It is safe for concurrent use.
type Scanner struct {
	archive Archive
	now     func() time.Time
	token   chan time.Time // holds the earliest start of the next scan, unless a scan is running
	pages   *lru.Cache[pageKey, *schema.TransactionPage]
}

// NewScanner returns a Scanner that measures its work with the given clock.
func NewScanner(archive Archive, now func() time.Time) *Scanner {
	s := &Scanner{archive: archive, now: now, token: make(chan time.Time, 1),
		pages: lru.NewCache[pageKey, *schema.TransactionPage](cachedPages)}
	s.token <- time.Time{}
	return s
}

// Range selects the transactions that a scan visits, from the newest to the oldest.
type Range struct {
	Before    types.Height // the scan covers the blocks below this height
	Partial   int          // if positive, it first covers this many transactions at the start of block Before
	Lowest    types.Height // the oldest block to read
	Namespace types.NamespaceID
	Filtered  bool // only visit Namespace
}

type pageKey struct {
	Range
	limit int
}

// acquire waits until a scan may start. The caller must call release when the scan ends.
func (s *Scanner) acquire(ctx context.Context) (release func(), err error) {
	var earliest time.Time
	select {
	case earliest = <-s.token:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if wait := earliest.Sub(s.now()); wait > 0 {
		if err := clock.Sleep(ctx, wait); err != nil {
			s.token <- earliest
			return nil, err
		}
	}
	start := s.now()
	return func() {
		end := s.now()
		s.token <- end.Add(idleFactor * end.Sub(start))
	}, nil
}

// visitor receives a transaction and its block. It returns false to end the scan.
type visitor func(b *types.Block, tx payload.Transaction) bool

// scan visits transactions until the range, the visitor or a limit ends it. It returns the cursor at which the next
// scan continues, which is empty at the end of the range, and the number of blocks whose payload it could not read.
func (s *Scanner) scan(ctx context.Context, r Range, visit visitor) (next string, skipped uint64, err error) {
	release, err := s.acquire(ctx)
	if err != nil {
		return "", 0, err
	}
	defer release()
	end, count := min(r.Before, s.archive.Tip()+1), math.MaxInt
	if r.Partial > 0 && r.Before <= s.archive.Tip() {
		end, count = r.Before+1, r.Partial
	}
	start, size := s.now(), uint64(0)
	lowest := max(oldestHeight(s.archive), r.Lowest)
	for blocks := 0; end > lowest; blocks, end, count = blocks+1, end-1, math.MaxInt {
		if blocks > 0 && (blocks >= scanBlocks || size >= scanBytes || s.now().Sub(start) >= scanTime) {
			return strconv.FormatUint(uint64(end), 10), skipped, nil
		}
		b, err := s.archive.Block(ctx, end-1)
		if err != nil {
			return "", 0, fmt.Errorf("read block %d: %w", end-1, err)
		}
		txs, read, err := s.transactions(ctx, b, r)
		if ctx.Err() != nil {
			return "", 0, ctx.Err()
		} else if err != nil {
			skipped++
		}
		size += read
		for i, tx := range slices.Backward(txs[:min(count, len(txs))]) {
			if !visit(b, tx) {
				return fmt.Sprintf("%d.%d", b.Height, i), skipped, nil
			}
		}
	}
	return "", skipped, nil
}

// transactions returns a block's transactions in the range's namespaces, and the number of payload bytes that it read.
func (s *Scanner) transactions(ctx context.Context, b *types.Block, r Range) (
	txs []payload.Transaction, read uint64, err error) {
	if b.Header.PayloadSize == 0 {
		return nil, 0, nil
	}
	ctx, cancel := context.WithTimeout(ctx, payloadTimeout)
	defer cancel()
	if lazy, ok := s.archive.(optional.TableVerifier); ok {
		if b, err = lazy.WithTable(ctx, b); err != nil {
			return nil, 0, err
		}
	}
	if r.Filtered && !slices.ContainsFunc(b.Namespaces, func(n types.Namespace) bool { return n.ID == r.Namespace }) {
		return nil, 0, nil
	}
	if partial, ok := s.archive.(PartialArchive); ok && len(partial.KeptNamespaces()) > 0 {
		return keptTransactions(ctx, partial, b, r)
	}
	raw, err := s.archive.Payload(ctx, b.Height)
	if err != nil || uint64(len(raw)) != b.Header.PayloadSize { // a badly encoded payload counts as empty
		return nil, 0, err
	}
	for tx := range payload.All(raw, b.Namespaces) {
		if !r.Filtered || tx.Namespace == r.Namespace {
			txs = append(txs, tx)
		}
	}
	return txs, uint64(len(raw)), nil
}

// keptTransactions is like Scanner.transactions, but reads the namespaces that a PartialArchive stores.
func keptTransactions(ctx context.Context, archive PartialArchive, b *types.Block, r Range) (
	txs []payload.Transaction, read uint64, err error) {
	for _, n := range b.Namespaces {
		if !slices.Contains(archive.KeptNamespaces(), n.ID) || r.Filtered && n.ID != r.Namespace {
			continue
		}
		proof, err := archive.Prove(ctx, b.Height, n.ID)
		if err != nil {
			return nil, read, err
		}
		read += uint64(len(proof.Data))
		for data := range payload.Transactions(proof.Data, n.Count) {
			txs = append(txs, payload.Transaction{Namespace: n.ID, Data: data})
		}
	}
	return txs, read, nil
}

func summarizeTransaction(b *types.Block, tx payload.Transaction) schema.TransactionSummary {
	return schema.TransactionSummary{
		Hash: schema.TxHash(tx.Hash()), Height: uint64(b.Height), Timestamp: b.Header.TimestampMs,
		Namespace: uint64(tx.Namespace), Size: uint64(len(tx.Data)),
		Start: append([]byte{}, tx.Data[:min(previewBytes, len(tx.Data))]...),
	}
}

// List returns up to limit transactions, newest first. The result is shared and must not be modified.
func (s *Scanner) List(ctx context.Context, r Range, limit int) (*schema.TransactionPage, error) {
	if end := s.archive.Tip() + 1; r.Before >= end { // the cache key must not include future blocks
		r.Before, r.Partial = end, 0
	}
	key := pageKey{r, limit}
	if page, ok := s.pages.Get(key); ok {
		return page, nil
	}
	page := &schema.TransactionPage{Transactions: []schema.ListedTransaction{}}
	var err error
	page.Next, page.Skipped, err = s.scan(ctx, r, func(b *types.Block, tx payload.Transaction) bool {
		listed := schema.ListedTransaction{TransactionSummary: summarizeTransaction(b, tx)}
		listed.Format, listed.Entries = parseBatch(tx.Data).describe()
		page.Transactions = append(page.Transactions, listed)
		return len(page.Transactions) < limit
	})
	if err != nil {
		return nil, err
	}
	if page.Skipped == 0 {
		s.pages.Add(key, page)
	}
	return page, nil
}

// Find looks for the newest copy of the Ethereum transaction with a hash. One call may search only a part of the range,
// and the result says where to continue.
func (s *Scanner) Find(ctx context.Context, r Range, hash types.Hash) (*schema.RollupSearch, error) {
	out := &schema.RollupSearch{}
	var err error
	out.Next, out.Skipped, err = s.scan(ctx, r, func(b *types.Block, tx payload.Transaction) bool {
		parsed := parseBatch(tx.Data)
		out.Encrypted += parsed.encrypted
		for i, entry := range parsed.entries() {
			if len(entry) < minSignedBytes || types.Keccak(entry) != hash {
				continue
			}
			if out.Transaction = decodeEntry(i, entry); out.Transaction != nil {
				container := summarizeTransaction(b, tx)
				out.Container = &container
				return false
			}
		}
		return true
	})
	if err != nil {
		return nil, err
	}
	return out, nil
}

// Decode decodes a page of the entries in a sequencer transaction, starting at an index. It calls load for the
// transaction's bytes, so that loading them counts toward the scanner's work limit.
func (s *Scanner) Decode(ctx context.Context, load func() ([]byte, error), from uint64) (*schema.RollupBatch, error) {
	release, err := s.acquire(ctx)
	if err != nil {
		return nil, err
	}
	defer release()
	data, err := load()
	if err != nil {
		return nil, err
	}
	return decodeBatch(data, from), nil
}
