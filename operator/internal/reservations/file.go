package reservations

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
)

const fileVersion = 1

// storedBook is the content of Config.File.
type storedBook struct {
	Version int                                        `json:"version"`
	Key     types.Hash                                 `json:"key"`
	Terms   map[types.Address][]schema.ReservationTerm `json:"terms"`
	Pending *sale                                      `json:"pending,omitempty"`
}

// sale is a term that applies if the Payee has stored a voucher with the given total.
type sale struct {
	Account   types.Address          `json:"account"`
	Term      schema.ReservationTerm `json:"term"`
	TotalGwei uint64                 `json:"total_gwei"`
}

// load reads the file, or creates it with a new key.
func (b *Book) load() error {
	text, err := os.ReadFile(b.cfg.File)
	if errors.Is(err, fs.ErrNotExist) {
		_, _ = rand.Read(b.key[:]) // It never fails.
		return b.save(nil)
	}
	if err != nil {
		return fmt.Errorf("read the reservations: %w", err)
	}
	var stored storedBook
	err = json.Unmarshal(text, &stored)
	if stored.Version > fileVersion {
		return fmt.Errorf("%s has version %d, but this program only reads version %d", b.cfg.File, stored.Version,
			fileVersion)
	}
	if err != nil || stored.Key == (types.Hash{}) { // The decoder's error could quote the key.
		return fmt.Errorf("%s is damaged; restore it, or delete it to cancel the reservations that were sold",
			b.cfg.File)
	}
	b.key = stored.Key
	for address, terms := range stored.Terms {
		for _, t := range terms {
			b.addTerm(address, t)
		}
	}
	s := stored.Pending
	if s == nil || b.cfg.Payee == nil {
		return nil
	}
	if b.cfg.Payee.Cached(s.Account).TotalGwei >= s.TotalGwei {
		b.addTerm(s.Account, s.Term)
	}
	return b.save(nil) // Otherwise, a later payment for something else would complete an unpaid sale.
}

// save stores the current terms durably, together with a pending sale, which may be nil.
func (b *Book) save(pending *sale) error {
	stored := storedBook{fileVersion, b.key, map[types.Address][]schema.ReservationTerm{}, pending}
	b.mu.Lock()
	for address, a := range b.accounts {
		if len(a.terms) > 0 {
			stored.Terms[address] = a.terms
		}
	}
	b.mu.Unlock()
	text, err := json.MarshalIndent(stored, "", "  ")
	if err == nil {
		err = atomicfile.Write(b.cfg.File, append(text, '\n'), 0o600)
	}
	if err != nil {
		return fmt.Errorf("store the reservations: %w", err)
	}
	return nil
}
