package blobs

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync/atomic"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/atomicfile/disklock"
	"github.com/espresso-avs/espresso/operator/api"
)

const (
	// A share costs whole disk blocks, and at least minCost, because ext4 has one inode for that many bytes.
	diskBlock = 4 << 10
	minCost   = 16 << 10
	// defaultPart is the inverse of the fraction of the available space that shares use if Limits.Bytes is 0.
	defaultPart = 4
)

// Limits bounds the disk space of shares.
type Limits struct {
	Bytes    int64         // the space for all shares, or 0 for a quarter of the available space
	KeepFree int64         // no share is accepted if less than this would stay free
	Free     func() uint64 // returns the free space of the file system
}

// usage holds the bytes that were charged to each author.
type usage map[types.Address]int64

// receiptCharge is what one receipt costs its author.
type receiptCharge struct {
	header
	cost int64
}

// pendingShare is a share with receipts whose references may still be found. A change replaces the whole value.
type pendingShare struct {
	header                   // The heights of all its receipts.
	receipts []receiptCharge // Is not empty.
	next     atomic.Uint64   // The heights from header.from to next-1 have no reference for these receipts.
}

// Store holds this node's shares of blobs, in one directory per epoch. It is safe for concurrent use.
type Store struct {
	dir    string
	limits Limits
	files  [256]disklock.Mutex // Serializes the changes to a blob's files, by the first byte of its commitment.

	// The health check reads these two without mu, which a stalled disk can hold. They only change under mu.
	loaded atomic.Bool
	total  atomic.Int64

	mu      disklock.Mutex // Guards the fields below.
	authors usage
	open    map[types.Epoch]usage // The epochs whose shares can still change.
	sealed  map[types.Epoch]bool  // The other epochs, whose usage is in a file.
	pending map[blob.ID]*pendingShare
}

// NewStore returns the store in dir. It serves shares at once, and accepts new ones after the Service has loaded it.
func NewStore(dir string, limits Limits) *Store {
	return &Store{dir: dir, limits: limits, authors: usage{}, open: map[types.Epoch]usage{},
		sealed: map[types.Epoch]bool{}, pending: map[blob.ID]*pendingShare{}}
}

func (s *Store) epochDir(e types.Epoch) string {
	return filepath.Join(s.dir, strconv.FormatUint(uint64(e), 10))
}

func (s *Store) path(id blob.ID) string {
	return filepath.Join(s.epochDir(id.Epoch), id.Commitment.String())
}

func costOf(fileSize int64) int64 { return max(minCost, (fileSize+diskBlock-1)/diskBlock*diskBlock) }

// Share returns a stored share, or nil if there is none. Its recipient detects damage with the share's Merkle proof.
func (s *Store) Share(id blob.ID) ([]byte, error) {
	for _, suffix := range []string{pendingSuffix, ""} { // This order cannot miss a file that is being renamed.
		raw, err := os.ReadFile(s.path(id) + suffix)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		if len(raw) > headerSize {
			return raw[headerSize:], nil
		}
	}
	return nil, nil
}

// shareSize returns about the length of the result of Share, without reading the file.
func (s *Store) shareSize(id blob.ID) int {
	for _, suffix := range []string{pendingSuffix, ""} {
		if info, err := os.Stat(s.path(id) + suffix); err == nil {
			return int(info.Size())
		}
	}
	return 0
}

// space returns the bytes that one author and all authors use, and the bytes that all of them may use.
func (s *Store) space(author types.Address) (own, total, capacity int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.authors[author], s.total.Load(), s.capacity()
}

// capacity returns the space for all shares. It shrinks if other data fills the disk.
func (s *Store) capacity() int64 {
	available := max(0, s.total.Load()+int64(s.limits.Free())-s.limits.KeepFree)
	if s.limits.Bytes == 0 {
		return available / defaultPart
	}
	return min(available, s.limits.Bytes)
}

// put returns nil once a share is durable. The author may use the given fraction of the capacity. It is charged even if
// the share was already stored, because each receipt can make readers download the blob. See resolve for refunds.
func (s *Store) put(id blob.ID, h header, fraction float64, share []byte) error {
	s.files[id.Commitment[0]].Lock()
	defer s.files[id.Commitment[0]].Unlock()
	p, err := s.reserve(id, h, fraction, costOf(int64(headerSize+len(share))))
	if err != nil {
		return err
	}
	// After a failure, the charge ends with the receipt's window.
	return atomicfile.Write(s.path(id)+pendingSuffix, slices.Concat(p.encode(), share), 0o600)
}

// reserve charges a share to its author, and records it as pending for the heights of all its receipts.
func (s *Store) reserve(id blob.ID, h header, fraction float64, cost int64) (*pendingShare, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.loaded.Load() || s.sealed[id.Epoch] {
		return nil, fmt.Errorf("%w: the store is not open for epoch %d", api.ErrBlobBusy, id.Epoch)
	}
	total, capacity := s.total.Load(), s.capacity()
	if quota := int64(fraction * float64(capacity)); s.authors[h.author]+cost > quota || total+cost > capacity {
		return nil, fmt.Errorf("%w: the share needs %d bytes, its author uses %d of %d, and all authors use %d of %d",
			api.ErrBlobQuota, cost, s.authors[h.author], quota, total, capacity)
	}
	if err := s.openEpoch(id.Epoch); err != nil {
		return nil, err
	}
	p := &pendingShare{header: h}
	p.next.Store(uint64(h.from))
	if old := s.pending[id]; old != nil {
		p.from, p.until, p.receipts = min(h.from, old.from), max(h.until, old.until), old.receipts
		if h.from >= old.from {
			p.next.Store(old.next.Load())
		}
	}
	p.receipts = append(p.receipts, receiptCharge{h, cost})
	s.pending[id] = p
	s.charge(id.Epoch, h.author, cost)
	return p, nil
}

// openEpoch durably creates an epoch's directory. The caller must hold mu.
func (s *Store) openEpoch(e types.Epoch) error {
	if s.open[e] != nil {
		return nil
	}
	err := errors.Join(os.MkdirAll(s.epochDir(e), 0o700), atomicfile.SyncDir(s.dir),
		atomicfile.SyncDir(filepath.Dir(s.dir)))
	if err == nil {
		s.open[e] = usage{}
	}
	return err
}

// charge adds bytes, which may be negative, to an author's usage. The caller must hold mu.
func (s *Store) charge(e types.Epoch, author types.Address, bytes int64) {
	s.total.Add(bytes)
	if s.authors[author] += bytes; s.authors[author] == 0 {
		delete(s.authors, author)
	}
	if u := s.open[e]; u != nil {
		u[author] += bytes
	}
}

// pendingShares returns the shares that wait for a reference.
func (s *Store) pendingShares() map[blob.ID]*pendingShare {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.pending)
}

// split divides the receipts into those that have ended at height h, and the others. If block h refers to the blob, the
// receipts that cover it end too. Readers download the blob once for all of those, so one pays for it.
func (p *pendingShare) split(h types.Height, found bool) (ended, rest []receiptCharge, paying receiptCharge) {
	payer := -1
	if found {
		payer = max(0, slices.IndexFunc(p.receipts, func(r receiptCharge) bool { return r.from <= h && h <= r.until }))
		paying = p.receipts[payer]
	}
	for i, r := range p.receipts {
		if i == payer || r.until < h || found && r.from <= h {
			ended = append(ended, r)
		} else {
			rest = append(rest, r)
		}
	}
	return ended, rest, paying
}

// resolve refunds the receipts of a pending share that have ended at height h. If block h refers to the blob, it
// retains the share. Otherwise it deletes the share with its last receipt, and reports that.
//
// It does nothing if a further receipt has replaced p. It needs no sync, because a share that is pending again after a
// crash gets the same result.
func (s *Store) resolve(id blob.ID, p *pendingShare, h types.Height, found bool) (deleted bool, err error) {
	if !found && !slices.ContainsFunc(p.receipts, func(r receiptCharge) bool { return r.until < h }) {
		return false, nil
	}
	s.files[id.Commitment[0]].Lock()
	defer s.files[id.Commitment[0]].Unlock()
	s.mu.Lock()
	replaced := s.pending[id] != p
	s.mu.Unlock()
	ended, rest, paying := p.split(h, found)
	switch {
	case replaced:
		return false, nil
	case found:
		h, err = h+1, os.Rename(s.path(id)+pendingSuffix, s.path(id))
	case len(rest) == 0:
		err = os.Remove(s.path(id) + pendingSuffix)
		deleted = err == nil
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return false, err
	}
	retained := found && s.isRetained(id) // The write of the share may have failed.
	s.mu.Lock()
	defer s.mu.Unlock()
	if delete(s.pending, id); len(rest) > 0 {
		s.pending[id] = &pendingShare{header: p.header, receipts: rest}
		s.pending[id].next.Store(uint64(h))
	}
	for _, r := range ended {
		s.charge(id.Epoch, r.author, -r.cost)
	}
	if retained {
		s.charge(id.Epoch, paying.author, paying.cost)
	}
	return deleted, nil
}
