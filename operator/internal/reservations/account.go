package reservations

import (
	"cmp"
	"math"
	"net/netip"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
)

// burstSeconds is how many seconds of its rate an account can use at once.
const burstSeconds = 2

// account is the reservation of one Ethereum account.
type account struct {
	granted         uint64
	terms           []schema.ReservationTerm // The ends increase, and the rates decrease. Some may have ended.
	bytes, requests bucket
	client          netip.Prefix // The source of the last valid header.
}

func (a *account) currentTerms(now time.Time) []schema.ReservationTerm {
	terms := a.terms
	for len(terms) > 0 && terms[0].Until <= uint64(now.Unix()) {
		terms = terms[1:]
	}
	return terms
}

// held returns the account's rate in kB/s. It never grows without a purchase.
func (a *account) held(now time.Time) uint64 {
	if terms := a.currentTerms(now); len(terms) > 0 {
		return max(a.granted, terms[0].KBPerSecond)
	}
	return a.granted
}

// remainingBytes returns how much the account's rate allows from now until its last term ends.
func (a *account) remainingBytes(now time.Time) (sum float64) {
	if a.granted > 0 {
		return math.Inf(1)
	}
	from := uint64(now.UnixMilli())
	for _, t := range a.currentTerms(now) {
		sum += float64(t.KBPerSecond * (1000*t.Until - from))
		from = 1000 * t.Until
	}
	return sum
}

// withTerm returns a copy of terms that includes added, and has no term that another one covers.
func withTerm(terms []schema.ReservationTerm, added schema.ReservationTerm) []schema.ReservationTerm {
	covers := func(a, b schema.ReservationTerm) bool { return a.KBPerSecond >= b.KBPerSecond && a.Until >= b.Until }
	terms = slices.DeleteFunc(slices.Clone(terms), func(t schema.ReservationTerm) bool { return covers(added, t) })
	if !slices.ContainsFunc(terms, func(t schema.ReservationTerm) bool { return covers(t, added) }) {
		terms = append(terms, added)
	}
	slices.SortFunc(terms, func(a, b schema.ReservationTerm) int { return cmp.Compare(a.Until, b.Until) })
	return terms
}

// bucket is a leaky bucket that holds burstSeconds of its rate. The last addition may overfill it, so that a
// transaction can be larger than the bucket.
type bucket struct {
	level float64
	at    time.Time
}

// add adds n and returns true, unless the bucket is full or its level would exceed limit.
func (b *bucket) add(n, perSecond, limit float64, now time.Time) bool {
	b.level, b.at = max(0, b.level-perSecond*max(0, now.Sub(b.at).Seconds())), now
	if b.level >= burstSeconds*perSecond || b.level+n > limit {
		return false
	}
	b.level += n
	return true
}
