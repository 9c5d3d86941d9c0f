package dispute

import (
	"testing"

	"github.com/espresso-avs/espresso/core/market"
)

// A watcher that overlooked a delivered message would raise a false challenge, and lose its stake to the preconfer.
func TestFullRecordDoesNotReportDeliveredMessageAsMissing(t *testing.T) {
	r, inTime := NewRecord(&market.Marketplace{Round: 12}, Key{}), new(Location)
	r.limit = 8
	for i := range r.limit {
		r.Add(&market.Preconfirmation{Number: 2 * (i + 1), CoverGwei: 1}, inTime)
	}
	zero := new(market.Preconfirmation)
	r.Add(zero, inTime)
	if delivered, _ := r.Delivery(0); delivered == nil {
		t.Error("the record has no answer for number 0")
	}
	if c := r.Judge(0); c == nil || c.Missing != 1 {
		t.Error("number 1 is not reported as the first missing one")
	}
	r.Add(&market.Preconfirmation{Second: 1}, inTime)
	r.Add(&market.Preconfirmation{Number: 1}, nil)
	r.Add(&market.Preconfirmation{Number: r.limit + 1}, inTime)
	if r.Len() != int(r.limit)+1 {
		t.Errorf("the full record has grown to %d messages", r.Len())
	}
	for number := range 2 * r.limit {
		r.Add(&market.Preconfirmation{Number: number, CoverGwei: 1}, inTime)
	}
	if c := r.Judge(0); c != nil && len(c.Promises) > 0 {
		t.Errorf("number %d was delivered, but would be challenged", c.Missing)
	}
}
