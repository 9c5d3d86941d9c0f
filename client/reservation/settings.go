package reservation

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/espresso-avs/espresso/client/reserved"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// DefaultTerm is the default of Settings.Term.
const DefaultTerm = 10 * time.Minute

const minTerm = 10 * time.Second

// Settings is the `reservation` section of a configuration file. The zero value means no reservation.
type Settings struct {
	Operators   []string      `yaml:"operators"`     // The APIs of the sellers.
	KBPerSecond uint64        `yaml:"kb_per_second"` // The rate to hold at each seller.
	Term        time.Duration `yaml:"term"`          // How far ahead the rate is bought.
	// Keystore and PasswordFile name the account in a configuration file. Open uses Config.Account instead.
	Keystore     string `yaml:"keystore"`
	PasswordFile string `yaml:"password_file"`
	// MaxPricePerMBGwei is the highest accepted price, so that one seller cannot take all of LimitGwei at once.
	MaxPricePerMBGwei uint64 `yaml:"max_price_per_mb_gwei"`
	// LimitGwei is the most that is ever paid to all sellers together. With 0, only free rates are used.
	LimitGwei uint64 `yaml:"limit_gwei"`
}

// Enabled reports whether the settings name a seller.
func (s *Settings) Enabled() bool { return len(s.Operators) > 0 }

// Validate returns all errors in the section of a configuration file, one per line. An empty section is valid.
func (s *Settings) Validate() error {
	if reflect.DeepEqual(*s, Settings{Operators: s.Operators}) && !s.Enabled() {
		return nil
	}
	err := s.validatePurchases()
	if s.Keystore == "" || s.PasswordFile == "" {
		err = errors.Join(err, errors.New("reservation.keystore: set it and password_file to the account's files"))
	}
	return err
}

func (s *Settings) validatePurchases() error {
	var errs []error
	check := func(ok bool, format string, args ...any) {
		if !ok {
			errs = append(errs, fmt.Errorf("reservation."+format, args...))
		}
	}
	check(s.Enabled(), "operators: list the API of at least one operator, and preferably two")
	seen := map[string]bool{}
	for i, url := range s.Operators {
		_, err := httpx.Parse(url)
		check(err == nil, "operators: entry %d is invalid: %w", i+1, err)
		check(!seen[httpx.NodeBase(url)], "operators: entry %d repeats an earlier one", i+1)
		seen[httpx.NodeBase(url)] = true
	}
	check(s.KBPerSecond > 0 && s.KBPerSecond <= reserved.MaxKBPerSecond, "kb_per_second: must be between 1 and %d",
		reserved.MaxKBPerSecond)
	check(s.term() >= minTerm && s.term() <= reserved.MaxTerm, "term: must be between 10s and 1h")
	check(s.LimitGwei <= vouchers.MaxGwei, "limit_gwei: must be at most %d", uint64(vouchers.MaxGwei))
	check(s.LimitGwei == 0 || s.MaxPricePerMBGwei > 0,
		"max_price_per_mb_gwei: set the highest price that you accept; `espresso client offers` shows the prices")
	return errors.Join(errs...)
}

func (s *Settings) term() time.Duration { return cmp.Or(s.Term, DefaultTerm) }
