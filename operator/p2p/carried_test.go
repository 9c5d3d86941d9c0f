package p2p

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"golang.org/x/time/rate"
)

// readStream is a stream that only supports reading.
type readStream struct {
	network.Stream
	from *strings.Reader
}

func (s readStream) Read(b []byte) (int, error) { return s.from.Read(b) }

func TestCircuitsOfOneOperatorShareItsRate(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	relayLimiter := rate.NewLimiter(rate.Every(time.Hour), 10)
	stream := func() *meteredStream {
		return &meteredStream{readStream{from: strings.NewReader("0123456789")}, ctx, relayLimiter}
	}
	first, second, third := stream(), stream(), stream()
	for _, s := range []*meteredStream{first, second} {
		if n, err := s.Read(make([]byte, 5)); n != 5 || err != nil {
			t.Fatalf("within the rate: %d bytes, %v", n, err)
		}
	}
	if _, err := third.Read(make([]byte, 5)); err == nil || errors.Is(err, context.Canceled) {
		t.Fatalf("above the rate: %v", err)
	}
}
