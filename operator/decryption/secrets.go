package decryption

import (
	"maps"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/core/coin"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile/disklock"
)

// signerRetryInterval is the time after a failure in which the signer is not asked again.
const signerRetryInterval = 5 * time.Second

// dealingOf returns the dealing of an epoch in which operators decrypt transactions, and otherwise nil.
func dealingOf(c *committee.Committee) *coin.Coin {
	if c.Protocol() < FirstProtocol || c.Hubs() != nil {
		return nil
	}
	dealt, _ := c.Dealt().(*coin.Coin)
	return dealt
}

// secrets holds this operator's secret shares for the epochs in the window. They exist only in memory, and only for
// epochs that have ciphertexts.
type secrets struct {
	cfg      *Config
	failures prometheus.Counter

	mu       disklock.Mutex // Guards the fields below, and is held while the signer decrypts.
	byEpoch  map[types.Epoch]*encrypted.Secret
	failedAt time.Time
}

// get returns the secret shares of operator self, or nil if the signer does not provide them at the moment.
func (s *secrets) get(c *committee.Committee, self types.OperatorIndex) *encrypted.Secret {
	s.mu.Lock()
	defer s.mu.Unlock()
	if secret := s.byEpoch[c.Epoch()]; secret != nil || s.cfg.Now().Sub(s.failedAt) < signerRetryInterval {
		return secret
	}
	secret, err := encrypted.NewSecret(dealingOf(c), self, s.cfg.DecryptShare)
	if err != nil {
		s.failedAt = s.cfg.Now()
		s.failures.Inc()
		s.cfg.Log.Error().Err(err).Uint64("epoch", uint64(c.Epoch())).Msg("cannot help to decrypt transactions, " +
			"because the signer failed; a remote signer must run the same release as the node")
		return nil
	}
	s.byEpoch[c.Epoch()] = secret
	return secret
}

// forgetBefore drops the secret shares of the epochs before e. It does nothing while the signer is being asked, so that
// the caller never waits for the signer.
func (s *secrets) forgetBefore(e types.Epoch) {
	if s.mu.TryLock() {
		defer s.mu.Unlock()
		maps.DeleteFunc(s.byEpoch, func(held types.Epoch, _ *encrypted.Secret) bool { return held < e })
	}
}
