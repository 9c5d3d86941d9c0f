//go:build unix

package launchtest

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/internal/clock"
)

const (
	loadNamespace = 77
	loadPerSecond = 20
)

// load submits each of its transactions once, and reads the chain with proofs to count how often each is decided.
type load struct {
	t      *testing.T
	target atomic.Pointer[client.Client] // the node that receives the transactions, or nil to submit none
	stop   func()

	mu       sync.Mutex // guards the fields below
	accepted []string
	decided  map[string]int
}

func startLoad(t *testing.T, nodes *client.Client, verifier *client.Verifier) *load {
	ctx, cancel := context.WithCancel(t.Context())
	var workers sync.WaitGroup
	l := &load{t: t, decided: map[string]int{}, stop: func() { cancel(); workers.Wait() }}
	t.Cleanup(l.stop)
	workers.Go(func() {
		for i := 0; clock.Sleep(ctx, time.Second/loadPerSecond) == nil; i++ {
			l.submit(ctx, fmt.Sprint("transaction ", i))
		}
	})
	workers.Go(func() {
		if err := nodes.Follow(ctx, verifier, 1, loadNamespace, l.count); ctx.Err() == nil {
			t.Errorf("follow the chain: %v", err)
		}
	})
	return l
}

func (l *load) submit(ctx context.Context, text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	node := l.target.Load()
	if node == nil {
		return
	}
	if _, err := node.Submit(ctx, loadNamespace, []byte(text)); err == nil {
		l.accepted = append(l.accepted, text)
	} else if ctx.Err() == nil {
		l.t.Errorf("submit %s: %v", text, err)
	}
}

func (l *load) count(block *client.Namespace) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, tx := range block.Transactions {
		if l.decided[string(tx.Data)]++; l.decided[string(tx.Data)] > 1 {
			return fmt.Errorf("%s was decided again at height %d", tx.Data, block.Height)
		}
	}
	return nil
}

// moveTo sends further transactions to a node, and waits until the earlier ones are decided. It returns their number.
func (l *load) moveTo(node *client.Client) int {
	l.target.Store(node)
	l.mu.Lock()
	earlier := l.accepted
	l.mu.Unlock()
	await(l.t, "every accepted transaction to be decided", func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		return !slices.ContainsFunc(earlier, func(text string) bool { return l.decided[text] == 0 })
	})
	return len(earlier)
}

// await polls until a condition holds. It ends the test if that has failed in the meantime.
func await(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(stepLimit); !holds(); time.Sleep(250 * time.Millisecond) {
		if t.Failed() || time.Now().After(end) {
			t.Fatalf("stopped waiting for %s", what)
		}
	}
}
