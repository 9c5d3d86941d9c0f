package pod_test

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/pod"
)

func (w *world) mineEpochs(n int) {
	w.Helper()
	must(w, w.l1.Mine(32*n+1))
}

// forward returns a handler that passes requests to the devnet's beacon node.
func (w *world) forward() http.Handler {
	target, _ := url.Parse(w.l1.Beacon())
	return httputil.NewSingleHostReverseProxy(target)
}

// proxy returns the devnet's beacon node, except that handler serves the paths that contain part.
func (w *world) proxy(part string, handler http.HandlerFunc) *beaconchain.Node {
	w.Helper()
	forward := w.forward()
	server := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, part) {
			handler(rw, r)
			return
		}
		forward.ServeHTTP(rw, r)
	}))
	w.Cleanup(server.Close)
	node, err := beaconchain.NewNode(server.URL, nil)
	must(w, err)
	return node
}

func respond(body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { w.Write([]byte(body)) }
}

// file returns a new file of validator deposits, none of which is recorded as sent.
func (w *world) file(p *pod.Pod, kind byte, gwei uint64, keys ...int64) pod.Deposits {
	w.Helper()
	return pod.Deposits{Entries: w.deposits(p, kind, gwei, keys...), Fork: devl1.GenesisFork, Node: w.node,
		Journal: filepath.Join(w.TempDir(), "sent")}
}

// restake creates and verifies validators, and returns their keys.
func (w *world) restake(p *pod.Pod, kind byte, gwei uint64, secrets ...int64) (keys []beaconchain.Pubkey) {
	w.Helper()
	_, err := p.Create(w.Context(), true)
	must(w, err)
	d := w.file(p, kind, gwei, secrets...)
	_, err = p.Deposit(w.Context(), d, true)
	must(w, err)
	must(w, w.l1.Mine(1))
	_, _, err = p.Verify(w.Context(), pod.Source{Node: w.node}, true)
	must(w, err)
	for _, e := range d.Entries {
		keys = append(keys, e.Pubkey)
	}
	return keys
}

// confirms returns a function that fails the test unless one step was sent and the beacon chain shows this effect.
func (w *world) confirms(effect string) func(pod.Result, error) {
	return func(r pod.Result, err error) {
		w.Helper()
		if err != nil || len(r.Steps) != 1 || !r.Confirmed || !strings.Contains(pod.Describe(r.Validators), effect) {
			w.Fatalf("got %d steps and %q, want %q: %v", len(r.Steps), pod.Describe(r.Validators), effect, err)
		}
	}
}

// skips returns a function that fails the test unless nothing was sent, for this reason.
func (w *world) skips(reason string) func(pod.Result, error) {
	return func(r pod.Result, err error) {
		w.Helper()
		if err != nil || len(r.Steps) != 0 || !strings.Contains(pod.Describe(r.Validators), reason) {
			w.Fatalf("got %d steps and %q, want %q: %v", len(r.Steps), pod.Describe(r.Validators), reason, err)
		}
	}
}

// rejects returns a function that fails the test unless an operation was rejected for this reason.
func (w *world) rejects(reason string) func(pod.Result, error) {
	return func(r pod.Result, err error) {
		w.Helper()
		w.refuses(err, reason)
		if len(r.Steps) > 0 {
			w.Fatalf("a rejected operation has steps: %+v", r.Steps)
		}
	}
}

func (w *world) wantBalance(key beaconchain.Pubkey, gwei uint64) {
	w.Helper()
	found, err := w.node.Validators(w.Context(), key)
	if err != nil || len(found) != 1 || found[0].Balance != gwei {
		w.Fatalf("got %+v, want a balance of %d gwei: %v", found, gwei, err)
	}
}
