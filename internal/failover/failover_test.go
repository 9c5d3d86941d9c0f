package failover

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// network has the endpoints a, b and c. Each responds with its name, unless its state is "down" or "hangs".
type network struct {
	*Group[string]
	state map[string]string
	asked string
}

func newNetwork(options Options, state map[string]string) *network {
	var members []*Member[string]
	for _, name := range []string{"a", "b", "c"} {
		members = append(members, &Member[string]{Name: name, Endpoint: name})
	}
	return &network{Group: New(options, members...), state: state}
}

func (n *network) first(ctx context.Context) (string, error) {
	return First(ctx, n.Group, func(ctx context.Context, name string) (string, error) {
		n.asked += name
		switch n.state[name] {
		case "down":
			return "", errors.New("connection refused")
		case "hangs":
			<-ctx.Done()
		}
		return name, ctx.Err()
	})
}

func TestFirstStaysWithTheEndpointThatResponded(t *testing.T) {
	n := newNetwork(Options{}, map[string]string{"a": "down"})
	for range 2 {
		if got, err := n.first(t.Context()); got != "b" || err != nil {
			t.Fatal(got, err)
		}
	}
	n.state["b"], n.state["c"] = "down", "down"
	_, err := n.first(t.Context())
	if n.asked != "abbbca" || err == nil || strings.Count(err.Error(), ": connection refused") != 3 {
		t.Fatalf("asked %s: %v", n.asked, err)
	}
}

func TestFirstLeavesTimeForTheOtherEndpoints(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork(Options{}, map[string]string{"a": "hangs", "b": "hangs"})
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if got, err := n.first(ctx); got != "c" || err != nil {
			t.Fatal(got, err)
		}
	})
}

func TestGroupSkipsAnEndpointThatTimedOutForAWhile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork(Options{Timeout: time.Second, Skip: time.Minute}, map[string]string{"a": "hangs"})
		if _, err := n.first(t.Context()); err != nil || len(n.Available()) != 2 {
			t.Fatalf("%d endpoints are available (%v)", len(n.Available()), err)
		}
		time.Sleep(time.Minute)
		if len(n.Available()) != 3 {
			t.Fatal("the endpoint is still skipped")
		}
	})
}

func TestFirstFallsBackToAnEndpointThatTimedOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork(Options{Timeout: time.Second, Skip: time.Minute}, map[string]string{"a": "hangs"})
		n.first(t.Context())
		n.state = map[string]string{"b": "down", "c": "down"}
		if got, err := n.first(t.Context()); got != "a" || n.asked != "abbca" {
			t.Fatal(got, n.asked, err)
		}
	})
}

func TestFirstReturnsAFinalErrorWithoutTryingOthers(t *testing.T) {
	n, invalid, requests := newNetwork(Options{}, nil), errors.New("invalid request"), 0
	_, err := First(t.Context(), n.Group, func(context.Context, string) (string, error) {
		requests++
		return "", Stop(invalid)
	})
	if !errors.Is(err, invalid) || requests != 1 || n.Ordered()[0].Name != "a" {
		t.Fatal(requests, err)
	}
}

func TestFirstFailsWithoutSources(t *testing.T) {
	if _, err := (&network{Group: New[string](Options{})}).first(t.Context()); !errors.Is(err, ErrNoSource) {
		t.Fatal(err)
	}
}

func TestHighestPutsStaleAndInvalidSourcesLast(t *testing.T) {
	n, heights := newNetwork(Options{MaxLag: 2}, nil), map[string]uint64{"a": 7, "b": 1000, "c": 10}
	for _, want := range []string{"c", "a"} {
		best, err := Highest(t.Context(), n.Group, func(_ context.Context, name string) (uint64, error) {
			if name == "b" {
				return heights[name], errors.New("invalid proof")
			}
			return heights[name], nil
		}, func(h uint64) uint64 { return h })
		if got, _ := n.first(t.Context()); best != 10 || err != nil || got != want {
			t.Fatalf("height %d, then a request to %s instead of %s (%v)", best, got, want, err)
		}
		heights["a"]++
	}
}

func TestPollOnlySkipsASourceThatTimedOutIfAnotherIsGood(t *testing.T) {
	for others, want := range map[uint64]uint64{0: 10, 3: 10, 9: 9} { // The others are down, behind or good.
		n := newNetwork(Options{Skip: time.Hour, MaxLag: 2}, nil)
		var best uint64
		for _, failure := range []error{nil, context.DeadlineExceeded, nil} {
			best, _ = Highest(t.Context(), n.Group, func(_ context.Context, name string) (uint64, error) {
				switch {
				case name == "a":
					return 10, failure
				case others == 0:
					return 0, errors.New("connection refused")
				}
				return others, nil
			}, func(h uint64) uint64 { return h })
		}
		if best != want {
			t.Errorf("with the others at height %d: got height %d, want %d", others, best, want)
		}
	}
}
