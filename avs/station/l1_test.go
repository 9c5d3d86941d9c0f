package station_test

import (
	"context"
	"errors"
	"math/big"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/station"
)

// endpoint returns its height, returns an error, or hangs.
type endpoint struct {
	station.Endpoint
	height int64
	fault  error
	hangs  bool
	asked  int
}

func (e *endpoint) HeaderByNumber(ctx context.Context, _ *big.Int) (*types.Header, error) {
	e.asked++
	if e.hangs {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	return &types.Header{Number: big.NewInt(e.height)}, e.fault
}

func (e *endpoint) CallContract(context.Context, ethereum.CallMsg, *big.Int) ([]byte, error) {
	e.asked++
	return nil, e.fault
}

func TestL1SkipsFailedEndpoint(t *testing.T) { synctest.Test(t, testSkipsFailedEndpoint) }

func testSkipsFailedEndpoint(t *testing.T) {
	for name, bad := range map[string]*endpoint{"dead": {fault: errors.New("connection refused")},
		"hanging": {hangs: true}} {
		good := &endpoint{height: 7}
		l, err := station.NewL1(20*time.Millisecond, bad, good)
		if err != nil {
			t.Fatal(err)
		}
		for range 3 {
			if h, err := l.HeaderByNumber(t.Context(), nil); err != nil || h.Number.Int64() != 7 {
				t.Fatalf("%s: %v, %v", name, h, err)
			}
		}
		if bad.asked != 1 {
			t.Errorf("%s: asked %d times although another one answers", name, bad.asked)
		}
		bad.fault, bad.hangs, bad.height = nil, false, 8
		good.fault = errors.New("connection refused")
		if h, err := l.HeaderByNumber(t.Context(), nil); err != nil || h.Number.Int64() != 8 {
			t.Errorf("%s: it does not come back: %v, %v", name, h, err)
		}
	}
	if _, err := station.NewL1(0); err == nil {
		t.Error("no endpoint at all")
	}
}

func TestL1DoesNotFailOverOnRevert(t *testing.T) {
	one, other := &endpoint{fault: errors.New("execution reverted: NotNewer")}, &endpoint{}
	l, err := station.NewL1(time.Hour, one, other)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := l.CallContract(t.Context(), ethereum.CallMsg{}, nil); err == nil || other.asked != 0 {
		t.Fatalf("%v, and the other was asked %d times", err, other.asked)
	}
}
