package reservation

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/client/reserved"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
)

const paymentsVersion = 1

// payments is the stored list of the recent terms for which one URL may have received a voucher. Without it, a seller
// could keep each voucher, deny the term, and be paid again at the next poll.
type payments struct {
	Version int       `json:"version"`
	Terms   []payment `json:"terms"`

	path string
}

type payment struct {
	schema.ReservationTerm
	Operator types.Address `json:"operator"`
	// BaseGwei is the total to which the price was added. A seller that reports more has received the voucher.
	BaseGwei uint64 `json:"base_gwei"`
}

func openPayments(cfg *Config, url string) (*payments, error) {
	account, network := cfg.Account.Address(), cfg.Domain.Separator()
	name := types.Keccak(account[:], network[:], cfg.Vouchers[:], []byte(url)) // The URL may contain credentials.
	p := &payments{path: filepath.Join(cfg.Dir, fmt.Sprintf("terms-%x.json", name[:8]))}
	text, err := os.ReadFile(p.path)
	if errors.Is(err, fs.ErrNotExist) {
		return p, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the paid terms: %w", err)
	}
	if err := json.Unmarshal(text, p); err != nil {
		return nil, fmt.Errorf("the file %s is damaged; delete it: %w", p.path, err)
	}
	if p.Version != paymentsVersion {
		return nil, fmt.Errorf("the file %s has version %d, but this program only reads version %d", p.path, p.Version,
			paymentsVersion)
	}
	return p, nil
}

// lastUntil returns the end of the newest term, or 0. p may be nil.
func (p *payments) lastUntil() uint64 {
	if p == nil || len(p.Terms) == 0 {
		return 0
	}
	return p.Terms[len(p.Terms)-1].Until
}

// isRetry reports whether the next voucher would replace the last one, instead of adding to it.
func (p *payments) isRetry(r *schema.Reservation) bool {
	return len(p.Terms) > 0 && p.Terms[len(p.Terms)-1].isMissingFrom(r)
}

func (e payment) isMissingFrom(r *schema.Reservation) bool {
	return e.Operator == r.Offer.Operator && e.BaseGwei >= r.ReceivedGwei
}

// add stores a payment durably. It returns ErrAlreadyPaid if the cost includes time that an earlier payment covers.
func (p *payments) add(r *schema.Reservation, term schema.ReservationTerm, cost uint64) error {
	ended := uint64(time.Now().Add(-maxClockSkew).Unix())
	// The new voucher replaces those that have not arrived, because vouchers are running totals.
	kept := slices.DeleteFunc(slices.Clone(p.Terms), func(e payment) bool {
		return e.Until < ended || e.isMissingFrom(r)
	})
	for _, e := range slices.Backward(kept) {
		held := schema.Reservation{Offer: r.Offer, Terms: []schema.ReservationTerm{e.ReservationTerm}}
		if rest, err := reserved.Cost(&held, term); err != nil || cost > rest {
			return fmt.Errorf("%w: %s was paid until %s", ErrAlreadyPaid, e.Operator,
				time.Unix(int64(e.Until), 0).UTC().Format(time.RFC3339))
		}
	}
	if kept = append(kept, payment{term, r.Offer.Operator, r.ReceivedGwei}); slices.Equal(kept, p.Terms) {
		return nil
	}
	text, err := json.Marshal(payments{Version: paymentsVersion, Terms: kept})
	if err == nil {
		err = atomicfile.Write(p.path, append(text, '\n'), 0o600)
	}
	if err != nil {
		return fmt.Errorf("store the paid terms: %w", err)
	}
	p.Terms = kept
	return nil
}
