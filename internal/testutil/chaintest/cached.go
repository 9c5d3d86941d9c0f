// Package chaintest gives tests an Ethereum chain with the real EigenLayer core and the AVS's contracts, configured
// like the sample deployment. A test binary prepares each configuration once, and each test gets a copy of the chain.
//
// Only tests import this package.
package chaintest

import (
	"sync"
	"testing"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/internal/eth/evmnode"
)

// templates holds a *template for each key of Cached.
var templates sync.Map

// template is a prepared chain.
type template struct {
	mu    sync.Mutex        // Guards the following fields.
	start evmnode.StartCopy // It is nil until a preparation has succeeded.
	value any
}

// Cached returns a new copy of the chain that prepare returns, and closes that copy when the test ends. The copy has
// the devl1.Config of the original. Only the first call with a key runs prepare, so the key must be a comparable value
// that covers all of its inputs. All callers share the returned value, and must not modify it.
func Cached[T any](t testing.TB, key any, prepare func() (*devl1.L1, T)) (*devl1.L1, T) {
	t.Helper()
	found, _ := templates.LoadOrStore(key, new(template))
	start, value := found.(*template).get(t, func() (*devl1.L1, any) { return prepare() })
	started, err := start(t.Context())
	must(t, err)
	l1 := started.(*devl1.L1)
	t.Cleanup(func() {
		if err := l1.Close(); err != nil {
			t.Error(err)
		}
	})
	return l1, value.(T)
}

func (p *template) get(t testing.TB, prepare func() (*devl1.L1, any)) (evmnode.StartCopy, any) {
	t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.start == nil {
		l1, value := prepare()
		must(t, l1.Mine(0)) // This returns once the block producer is idle.
		start, err := evmnode.CopyDevChain(l1)
		must(t, err)
		must(t, l1.Close())
		p.start, p.value = start, value
	}
	return p.start, p.value
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
