package slasher

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/posting"
)

// Health returns nil if the slasher can do its job. Otherwise, it returns the reasons: no operator responds, Ethereum
// is unreachable, the account cannot send transactions, or a case is blocked. Without Settings.Broadcast, the account
// needs no ETH.
func (s *Slasher) Health() error {
	account := posting.AccountHealth(s.d.Poster)
	if !s.set.Broadcast && errors.Is(account, poster.ErrInsufficientFunds) {
		account = nil
	}
	if operators := s.unreachable.Load(); operators != nil {
		return errors.Join(account, *operators, s.blockedCase())
	}
	return errors.Join(account, s.blockedCase())
}

// recordPoll records the errors of the operators that failed in one round of polling.
func (s *Slasher) recordPoll(failures []error) {
	if len(failures) == 0 || len(failures) < len(s.d.Sources) {
		s.unreachable.Store(nil)
		return
	}
	err := fmt.Errorf("none of the %d operators responds, so no evidence is collected: %w", len(failures), failures[0])
	s.unreachable.Store(&err)
}

// Handler serves /healthz and /metrics.
func (s *Slasher) Handler() http.Handler { return posting.Probe(nil, s.d.Poster, s.Health) }
