package builders

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
)

// LossLimit limits how much a builder has paid leaders without having collected it from submitters.
//
// A payment is at risk for two reasons. The submitter can empty its deposit before its voucher is redeemed, and the
// leader can omit the bundle, so that the bid is not charged. A bid therefore only counts as collected once it has been
// charged and also redeemed. All accounts share the limit, because anyone can create more of them. A surplus does not
// raise it, so earlier earnings are not at risk.
//
// It is safe for concurrent use.
type LossLimit struct {
	dir, path string
	maxGwei   uint64
	payer     *vouchers.Payer
	deposits  vouchers.Deposits

	mu    sync.Mutex // Guards state and its file, and is held during a payment.
	state lossState
}

const lossStateVersion = 1

// lossState is the stored state of a LossLimit. The payer stores the payments themselves, before it signs them. A lost
// write of this state therefore never allows a larger payment.
type lossState struct {
	Version     int                      `json:"version"`
	CoveredGwei uint64                   `json:"covered_gwei"`   // The part of Payer.SignedGwei that is not at risk.
	Collected   map[types.Address]uint64 `json:"collected_gwei"` // What has been counted for each submitter.
}

// OpenLossLimit returns the limit for a builder whose Payer and Payee have opened the directory dir. The caller must
// call Refresh regularly.
func OpenLossLimit(dir string, maxGwei uint64, payer *vouchers.Payer, deposits vouchers.Deposits) (*LossLimit, error) {
	c := payer.Contract()
	name := fmt.Sprintf("collected-%d-%s-%s.json", c.ChainID, c.Address, payer.Account().Address())
	l := &LossLimit{dir: dir, path: filepath.Join(dir, name), maxGwei: maxGwei, payer: payer, deposits: deposits}
	switch text, err := os.ReadFile(l.path); {
	case errors.Is(err, fs.ErrNotExist):
		l.state = lossState{Version: lossStateVersion, Collected: map[types.Address]uint64{}}
	case err != nil:
		return nil, fmt.Errorf("read the collected bids: %w", err)
	case json.Unmarshal(text, &l.state) != nil || l.state.Version != lossStateVersion || l.state.Collected == nil:
		return nil, fmt.Errorf("the file %s is damaged or from a newer release; if you delete it, the builder counts "+
			"the collected bids again", l.path)
	}
	// The files of some payments may have been lost. The difference must not become a surplus.
	l.state.CoveredGwei = min(l.state.CoveredGwei, payer.SignedGwei())
	return l, nil
}

// UncollectedGwei returns what the builder has paid leaders and has not collected from submitters.
func (l *LossLimit) UncollectedGwei() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.uncollected()
}

// uncollected implements UncollectedGwei. The caller must hold mu.
func (l *LossLimit) uncollected() uint64 { return l.payer.SignedGwei() - l.state.CoveredGwei }

// left returns how much more the builder may pay. A nil LossLimit has no limit.
func (l *LossLimit) left() uint64 {
	if l == nil {
		return vouchers.MaxGwei
	}
	return l.maxGwei - min(l.maxGwei, l.UncollectedGwei())
}

// pay is like Payer.Pay, but the error wraps ErrUnknown if the payment would exceed the limit.
func (l *LossLimit) pay(leader types.Address, has vouchers.Received, gwei uint64) (*vouchers.Voucher, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	before := l.uncollected()
	if before+gwei > l.maxGwei {
		return nil, fmt.Errorf("%w: the builder has reached its loss limit since the offer", ErrUnknown)
	}
	v, err := l.payer.Pay(leader, has, gwei)
	if added := l.uncollected() - before; added > gwei {
		// The leader has shown a voucher whose record was lost. That earlier payment is no new risk.
		l.state.CoveredGwei += added - gwei
		err = errors.Join(err, l.save())
	}
	return v, err
}

// Refresh counts the charged bids that have been redeemed in a finalized Ethereum block. If a read fails, it keeps what
// it has counted, and returns the error.
func (l *LossLimit) Refresh(ctx context.Context) error {
	records, err := vouchers.ReadReceived(l.dir, l.payer.Contract())
	if err != nil {
		return err
	}
	for _, r := range records {
		if r.Payee != l.payer.Account().Address() || r.SpentGwei <= l.collectedFrom(r.Payer) {
			continue
		}
		d, err := l.deposits.Deposit(ctx, r.Payer, r.Payee)
		if err != nil {
			return fmt.Errorf("read what was redeemed from %s: %w", r.Payer, err)
		}
		if err := l.collect(r.Payer, min(r.SpentGwei, d.RedeemedGwei)); err != nil {
			return err
		}
	}
	return nil
}

func (l *LossLimit) collectedFrom(submitter types.Address) uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.state.Collected[submitter]
}

// collect raises the total that has been collected from a submitter.
func (l *LossLimit) collect(submitter types.Address, totalGwei uint64) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	before := l.state.Collected[submitter]
	if totalGwei <= before {
		return nil
	}
	l.state.CoveredGwei += min(totalGwei-before, l.uncollected())
	l.state.Collected[submitter] = totalGwei
	return l.save()
}

// save stores the state. The caller must hold mu.
func (l *LossLimit) save() error {
	text, err := json.Marshal(l.state)
	if err == nil {
		err = atomicfile.Write(l.path, text, 0o600)
	}
	if err != nil {
		return fmt.Errorf("store the collected bids: %w", err)
	}
	return nil
}
