package blobs

import (
	"fmt"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	// problemDelay is how long receipts must be rejected, or shares must be missing, before that is a problem.
	problemDelay = time.Minute
	// rejectionMemory is how long a rejection counts if no further receipt is requested.
	rejectionMemory = 10 * time.Minute
)

// health remembers why this node signs no receipts or lacks shares. It is safe for concurrent use.
type health struct {
	mu         sync.Mutex // Guards the fields below.
	loadErr    error
	repairErr  error
	rejections rejections
}

// rejections describes the valid requests that this node has rejected since it last signed a receipt.
type rejections struct {
	first, last time.Time
	err         error
	authors     map[types.Address]bool
	weight      float64 // The sum of the weights with which the authors were added.
}

func (h *health) noteLoad(err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.loadErr = err
}

func (h *health) noteRepair(err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.repairErr = err
}

// noteReceipt records the result of a valid request. Rejections are a problem once their weights add up to a third.
func (h *health) noteReceipt(author types.Address, weight float64, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	r := &h.rejections
	if err == nil {
		*r = rejections{}
		return
	}
	if time.Since(r.last) > rejectionMemory {
		*r = rejections{first: time.Now(), authors: map[types.Address]bool{}}
	}
	if r.last, r.err = time.Now(), err; !r.authors[author] || weight >= 1 {
		r.authors[author], r.weight = true, r.weight+weight
	}
}

// Missing returns the number of shares that this node is known to lack.
func (s *Service) Missing() int {
	missing, _ := s.missing.size()
	return missing
}

// ReceiptProblem returns why this node signs no receipts, or nil if it signs them or none are expected of it. The
// current stake table may be nil.
func (s *Service) ReceiptProblem(current *committee.Committee) error {
	h := &s.health
	h.mu.Lock()
	loadErr, r := h.loadErr, h.rejections
	h.mu.Unlock()
	if loadErr != nil {
		return fmt.Errorf("read the directory blobs: %w", loadErr)
	}
	if current == nil || !s.holdsShares(current) || !s.Store.loaded.Load() {
		return nil
	}
	if free, keep := int64(s.Store.limits.Free()), s.Store.limits.KeepFree; free < keep+minCost {
		return fmt.Errorf("%.1f GB are free, and blobs.keep_free_gb requires %.1f; free disk space", float64(free)/1e9,
			float64(keep)/1e9)
	}
	if err := s.Store.checkSpace(0); err != nil {
		return err
	}
	if 3*r.weight >= 1 && r.last.Sub(r.first) >= problemDelay && time.Since(r.last) <= rejectionMemory {
		return r.err
	}
	return nil
}

// RepairProblem returns an error if shares have been missing for a while.
func (s *Service) RepairProblem() error {
	missing, since := s.missing.size()
	h := &s.health
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case missing == 0 || time.Since(since) < problemDelay:
		return nil
	case h.repairErr != nil:
		return fmt.Errorf("this node lacks %d shares of blobs, and failed to restore some: %w", missing, h.repairErr)
	}
	return fmt.Errorf("this node lacks %d shares of blobs, and is restoring them", missing)
}
