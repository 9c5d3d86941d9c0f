package slasher

import (
	"errors"
	"net/http"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/posting"
)

// Health returns nil if the slasher can do its job. Otherwise, it returns the reasons: no node provides current
// evidence, Ethereum is unreachable or stale, the account cannot send transactions, a case is blocked, keeps
// failing or lacks its stake table, or a checkpoint conflicts with an operator's chain and yields no evidence. Without
// Settings.Broadcast, the account needs no ETH.
func (s *Slasher) Health() error {
	account := posting.AccountHealth(s.d.Poster)
	if !s.set.Broadcast {
		account = withoutFunds(account)
	}
	if len(s.d.Sources) == 0 {
		return errors.Join(account, s.blockedCase(), s.failing.err(), s.proven.err())
	}
	return errors.Join(account, s.operators.polls.Err(), s.blockedCase(), s.failing.err(), s.proven.err(),
		s.posted.err())
}

// withoutFunds returns an account's problems other than its balance.
func withoutFunds(err error) (rest error) {
	if !errors.Is(err, poster.ErrInsufficientFunds) {
		return err
	}
	var joined interface{ Unwrap() []error }
	if errors.As(err, &joined) {
		for _, part := range joined.Unwrap() {
			rest = errors.Join(rest, withoutFunds(part))
		}
	}
	return rest
}

// Handler serves /healthz and /metrics.
func (s *Slasher) Handler() http.Handler { return posting.Probe(nil, s.d.Poster, s.Health) }
