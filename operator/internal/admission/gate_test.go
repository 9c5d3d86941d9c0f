package admission

import (
	"errors"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/mempool"
)

type unlimitedReservation struct{}

func (unlimitedReservation) Charge(int) bool           { return true }
func (unlimitedReservation) Refund()                   {}
func (unlimitedReservation) Lane() (lane mempool.Lane) { return lane }

// Reserved bytes count too, because they use the same uplink.
func TestGateCountsOnlyAcceptedBytesInTheSoleBacklog(t *testing.T) {
	const size = 1000
	for name, c := range map[string]struct {
		payer payer
		err   error
		want  float64
	}{
		"free":     {want: size},
		"reserved": {payer: unlimitedReservation{}, want: size},
		"rejected": {err: errors.New("the mempool is full")},
	} {
		g := New(Config{Now: time.Now})
		g.link.read = func() link { return link{soleRate: 25_000} }
		g.backlog.pool = floodedPool{mempool.New(mempool.DefaultLimits())}
		err := g.admit(t.Context(), submission{
			size:             size,
			payer:            c.payer,
			limitsNamespaces: true,
			check:            func(bool) error { return nil },
			accept:           func(mempool.Lane) (bool, error) { return c.err == nil, c.err },
		})
		if !errors.Is(err, c.err) || g.sole.own != c.want {
			t.Errorf("%s: got %v bytes and the error %v, want %v and %v", name, g.sole.own, err, c.want, c.err)
		}
	}
}
