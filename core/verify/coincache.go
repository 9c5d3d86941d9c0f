package verify

import (
	"slices"
	"sync"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// maxFoundCoins is the number of eras whose coin shares are cached. Each takes 100 kB with 1,000 operators. An epoch
// has few fallback eras, so this also covers a peer that replays old coins to waste CPU time.
const maxFoundCoins = 16

// coinCache remembers verified shares of the common coin, and the winner (lane) that they elect for each fallback era.
// Each operator has exactly one valid share per era, so a known share can be checked by comparing bytes. That matters
// because every operator sends its own certificate when an era ends, and verifying each one would take most of a second
// with 1,000 operators.
type coinCache struct {
	mu     sync.Mutex  // also held while verifying, so that concurrent callers reuse the result
	eras   []foundCoin // oldest first
	groups []foundCoin // the tosses of eras with hubs, without their lanes
}

// foundCoin holds the verified coin shares of one fallback era, and the operator's chain (lane) that they elect.
type foundCoin struct {
	epoch types.Epoch
	era   types.Era
	lane  types.Lane
	of    map[types.OperatorIndex]types.Signature
}

// electedLane verifies a certificate's shares of the common coin and returns the operator's chain (lane) that they
// elect. It rejects exactly what an uncached check would reject.
func (c *coinCache) electedLane(com Committee, dealt committee.Coin, digest types.Hash,
	k *types.CoinCert) (types.Lane, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	at := slices.IndexFunc(c.eras, func(e foundCoin) bool { return e.epoch == k.Epoch && e.era == k.Era })
	if at < 0 {
		return c.findCoin(com, dealt, digest, k)
	}
	e := &c.eras[at]
	return e.lane, e.check(dealt, digest, k)
}

// checkGroup verifies the tosses of a group that are not cached yet. A group's list is sent again whenever it grows.
// Any member can toss for any era, so the era with the fewest tosses is evicted.
func (c *coinCache) checkGroup(dealt committee.Coin, digest types.Hash, m *types.TossesMsg) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	k := &types.CoinCert{Epoch: m.Body.Epoch, Era: m.Body.Era, Signers: m.Signers, Sigs: m.Tosses}
	at := slices.IndexFunc(c.groups, func(e foundCoin) bool { return e.epoch == k.Epoch && e.era == k.Era })
	if at >= 0 {
		return c.groups[at].check(dealt, digest, k)
	}
	e := foundCoin{epoch: k.Epoch, era: k.Era, of: map[types.OperatorIndex]types.Signature{}}
	if err := e.check(dealt, digest, k); err != nil {
		return err
	}
	if len(c.groups) == maxFoundCoins {
		slices.SortStableFunc(c.groups, func(a, b foundCoin) int { return len(a.of) - len(b.of) })
		c.groups = c.groups[1:]
	}
	c.groups = append(slices.DeleteFunc(c.groups, func(old foundCoin) bool { return old.epoch < k.Epoch }), e)
	return nil
}

func (c *coinCache) findCoin(com Committee, dealt committee.Coin, digest types.Hash,
	k *types.CoinCert) (types.Lane, error) {
	e := foundCoin{epoch: k.Epoch, era: k.Era, of: map[types.OperatorIndex]types.Signature{}}
	if err := e.check(dealt, digest, k); err != nil {
		return 0, err
	}
	value, err := dealt.Value(k.Signers, k.Sigs)
	if err != nil {
		return 0, err
	}
	e.lane = com.Found(value)
	if c.eras = append(c.eras, e); len(c.eras) > maxFoundCoins {
		c.eras = slices.Delete(c.eras, 0, 1)
	}
	return e.lane, nil
}

// check returns an error unless every share is valid for its signer. It caches the valid ones.
func (f *foundCoin) check(dealt committee.Coin, digest types.Hash, k *types.CoinCert) error {
	if k.Signers.Count() != len(k.Sigs) {
		return dealt.Check(digest, k.Signers, k.Sigs) // Let Check report that the numbers of signers and shares differ.
	}
	var signers types.Bitmap
	var sigs []types.Signature
	i := 0
	for s := range k.Signers.All() {
		if known, ok := f.of[s]; !ok || known != k.Sigs[i] {
			signers, sigs = signers.With(s), append(sigs, k.Sigs[i])
		}
		i++
	}
	if len(sigs) == 0 {
		return nil
	}
	if err := dealt.Check(digest, signers, sigs); err != nil {
		return err
	}
	i = 0
	for s := range signers.All() {
		f.of[s] = sigs[i]
		i++
	}
	return nil
}
