package p2p_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

func TestRequestReturnsResponseOrTypedError(t *testing.T) {
	w := newCluster(t, 2)
	echo := p2p.Protocol{Name: "echo", MaxRequest: 1 << 20, MaxResponse: 8 << 20, Timeout: 10 * time.Second,
		Concurrent: 8, PerPeer: 8, Rate: 1000}
	cfg, b := w.config(t, 1, nil)
	network, err := p2p.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	b.Network = network
	b.Handle(echo, func(_ context.Context, from p2p.Caller, request []byte) ([]byte, error) {
		switch string(request) {
		case "missing":
			return nil, fmt.Errorf("block: %w", p2p.ErrNotFound)
		case "refuse":
			return nil, errors.New("no such epoch")
		case "large":
			return make([]byte, 8<<20+1), nil
		case "who":
			return from.Operator[:], nil
		}
		return append(append([]byte{}, request...), request...), nil
	})
	b.run(t)
	a := w.start(t, 0, nil)
	if _, err := a.Request(t.Context(), operatorAddress(1), echo, nil); !errors.Is(err, p2p.ErrNoPeer) {
		t.Errorf("without a connection: %v", err)
	}
	introduce(t, a, b)
	eventually(t, "connected", func() bool { return a.Connected() == 1 })
	for _, size := range []int{0, 1, 1 << 20} {
		got, err := a.Request(t.Context(), operatorAddress(1), echo, make([]byte, size))
		if err != nil || len(got) != 2*size {
			t.Errorf("%d bytes: %d bytes back, %v", size, len(got), err)
		}
	}
	me := operatorAddress(0)
	if got, err := a.Request(t.Context(), operatorAddress(1), echo, []byte("who")); err != nil ||
		string(got) != string(me[:]) {
		t.Errorf("caller is %x, %v", got, err)
	}
	for request, want := range map[string]error{"missing": p2p.ErrNotFound, "refuse": p2p.ErrRefused,
		"large": p2p.ErrRefused} {
		if _, err := a.Request(t.Context(), operatorAddress(1), echo, []byte(request)); !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", request, err, want)
		}
	}
	unknown := echo
	unknown.Name = "unknown"
	if _, err := a.Request(t.Context(), operatorAddress(1), unknown, nil); err == nil {
		t.Error("a protocol that nobody serves was answered")
	}
}

// Run must wait for the request handlers, because they read the node's store, which is closed as soon as Run returns.
func TestRunWaitsForHandlers(t *testing.T) {
	w := newCluster(t, 2)
	slow := p2p.Protocol{Name: "slow", MaxRequest: 16, MaxResponse: 16, Timeout: 20 * time.Second, Concurrent: 8,
		PerPeer: 8, Rate: 100}
	cfg, b := w.config(t, 1, nil)
	network, err := p2p.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	b.Network = network
	entered, returned := make(chan struct{}), make(chan struct{})
	var late, finished atomic.Bool
	b.Handle(slow, func(ctx context.Context, _ p2p.Caller, _ []byte) ([]byte, error) {
		defer finished.Store(true)
		close(entered)
		<-ctx.Done()
		wait, cancel := context.WithTimeout(context.WithoutCancel(ctx), 300*time.Millisecond)
		defer cancel()
		select {
		case <-returned:
			late.Store(true)
		case <-wait.Done():
		}
		return nil, nil
	})
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	go func() {
		if err := b.Run(ctx); err != nil {
			t.Errorf("run: %v", err)
		}
		close(returned)
	}()
	a := w.start(t, 0, nil)
	introduce(t, a, b)
	eventually(t, "connected", func() bool { return a.Connected() == 1 })
	asked := make(chan error, 1)
	go func() { _, err := a.Request(t.Context(), operatorAddress(1), slow, nil); asked <- err }()
	<-entered
	stop()
	<-returned
	if err := <-asked; err == nil {
		t.Error("a closed node answered")
	}
	eventually(t, "the handler returned", func() bool { return finished.Load() })
	if late.Load() {
		t.Error("Run returned while a handler was at work")
	}
}

func TestRequestsAreBoundedInNumberAndRate(t *testing.T) {
	w := newCluster(t, 2)
	slow := p2p.Protocol{Name: "slow", MaxRequest: 16, MaxResponse: 16, Timeout: 20 * time.Second, Concurrent: 8,
		PerPeer: 2, Rate: 5}
	cfg, b := w.config(t, 1, nil)
	network, err := p2p.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	b.Network = network
	entered, leave := make(chan struct{}, 8), make(chan struct{})
	b.Handle(slow, func(ctx context.Context, _ p2p.Caller, _ []byte) ([]byte, error) {
		entered <- struct{}{}
		<-leave
		return nil, nil
	})
	b.run(t)
	a := w.start(t, 0, nil)
	introduce(t, a, b)
	eventually(t, "connected", func() bool { return a.Connected() == 1 })
	done := make(chan error, 2)
	for range 2 {
		go func() { _, err := a.Request(t.Context(), operatorAddress(1), slow, nil); done <- err }()
	}
	eventually(t, "two are served", func() bool { return len(entered) == 2 })
	if _, err := a.Request(t.Context(), operatorAddress(1), slow, nil); !errors.Is(err, p2p.ErrBusy) ||
		!strings.Contains(err.Error(), string(p2p.ReasonBusy)) {
		t.Errorf("third at once: %v", err)
	}
	close(leave)
	for range 2 {
		if err := <-done; err != nil {
			t.Error(err)
		}
	}
	limited := false
	for range 8 {
		_, err := a.Request(t.Context(), operatorAddress(1), slow, nil)
		limited = limited || errors.Is(err, p2p.ErrBusy) && strings.Contains(err.Error(), string(p2p.ReasonRate))
	}
	if !limited {
		t.Error("eight requests at five per second were all served")
	}
}

// One operator keeps as many requests open as it can, by not sending their bodies or not reading the responses. Other
// peers must still be served.
func TestRequestSlotsDisplaceSlowPeer(t *testing.T) {
	w := newCluster(t, 3)
	p := p2p.Protocol{Name: "data", MaxRequest: 16, MaxResponse: 16, Timeout: 20 * time.Second, Concurrent: 4,
		PerPeer: 4, Rate: 100}
	cfg, b := w.config(t, 1, nil)
	served, err := p2p.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	b.Network = served
	b.Handle(p, func(context.Context, p2p.Caller, []byte) ([]byte, error) { return []byte("here"), nil })
	b.run(t)
	a := w.start(t, 0, nil)
	introduce(t, a, b)
	eventually(t, "connected", func() bool { return a.Connected() == 1 })
	slow := w.newAttacker(t)
	slow.listen(func(network.Stream) {})
	slow.join(b, w, 2)
	// The probe can hold a slot just when an open request arrives, so every attempt opens one more.
	eventually(t, "all places are taken", func() bool {
		_, _ = slow.stream(b, "request/data").Write([]byte{0, 0, 0, 1}) // fails if the request is already rejected
		return strings.Contains(slow.roundTrip(b, "data"), string(p2p.ReasonBusy))
	})
	for range 2 * p.Concurrent {
		if got, err := a.Request(t.Context(), operatorAddress(1), p, nil); err != nil || string(got) != "here" {
			t.Fatalf("%q, %v", got, err)
		}
	}
}

// hearing subscribes a node to a topic. Messages that start with "bad" fail validation, and all others are sent to
// heard.
func hearing(heard chan<- string) func(*p2p.Config) {
	return func(c *p2p.Config) {
		c.Topics = []p2p.Topic{{Name: "evidence", MaxSize: 1024,
			Validate: func(_ context.Context, _ types.Address, body []byte) error {
				if strings.HasPrefix(string(body), "bad") {
					return errors.New("does not verify")
				}
				heard <- string(body)
				return nil
			}}}
	}
}

func TestGossipReachesEveryoneThroughTheValidator(t *testing.T) {
	w := newCluster(t, 5)
	heard := make([]chan string, 4)
	var nodes []*replica
	for i := range 4 {
		heard[i] = make(chan string, 1<<15)
		nodes = append(nodes, w.start(t, i, hearing(heard[i])))
	}
	introduce(t, nodes...)
	for _, a := range nodes {
		eventually(t, "all connected", func() bool { return a.Connected() == 3 })
	}
	for k := range 5 {
		if err := nodes[k%2].Publish(t.Context(), "evidence", fmt.Appendf(nil, "hello %d", k)); err != nil {
			t.Fatal(err)
		}
	}
	for i := 2; i < 4; i++ {
		eventually(t, "everything heard", func() bool { return len(heard[i]) >= 5 })
	}
	late := make(chan string, 16)
	newcomer := w.start(t, 4, hearing(late))
	introduce(t, append(nodes, newcomer)...)
	eventually(t, "told what was announced before", func() bool { return len(late) >= 5 && newcomer.Connected() == 4 })
	for i, c := range append(heard[2:], late) {
		seen := map[string]bool{}
		for len(c) > 0 {
			m := <-c
			if seen[m] {
				t.Errorf("listener %d heard %q twice", i, m)
			}
			seen[m] = true
		}
	}
	if err := nodes[1].Publish(t.Context(), "evidence", []byte("bad one")); err != nil {
		t.Fatal(err)
	}
	eventually(t, "refusal counted", func() bool {
		total := 0.0
		for _, n := range nodes {
			total += counter(t, n.reg, "espresso_p2p_refused_gossip_total")
		}
		return total > 0
	})
	if err := nodes[0].Publish(t.Context(), "unknown", []byte("x")); err == nil {
		t.Error("published on a topic that does not exist")
	}
}

func counter(t testing.TB, reg *prometheus.Registry, name string) float64 {
	t.Helper()
	families, err := reg.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() == name {
			return f.GetMetric()[0].GetCounter().GetValue()
		}
	}
	return 0
}
