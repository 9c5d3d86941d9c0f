package beaconchain_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/beaconchain"
)

// serve starts a beacon node, and returns a client whose URL ends with suffix.
func serve(t *testing.T, suffix string, handler http.HandlerFunc) *beaconchain.Node {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	node, err := beaconchain.NewNode(server.URL+suffix, nil)
	if err != nil {
		t.Fatal(err)
	}
	return node
}

func TestNodeKeepsThePathAndQueryOfItsURL(t *testing.T) {
	const path = "/eth/v1/beacon/states/head/validators"
	for suffix, want := range map[string]string{
		"":                     path + "?id=7",
		"/":                    path + "?id=7",
		"?key=example":         path + "?key=example&id=7",
		"/?key=example":        path + "?key=example&id=7",
		"/a%2Fb/?key=e%2Bx#at": "/a%2Fb" + path + "?key=e%2Bx&id=7",
	} {
		node := serve(t, suffix, func(w http.ResponseWriter, r *http.Request) {
			if r.RequestURI != want {
				t.Errorf("%q: requested %s, want %s", suffix, r.RequestURI, want)
			}
			fmt.Fprint(w, `{"data":[]}`)
		})
		if _, err := node.ByIndex(t.Context(), 7); err != nil {
			t.Errorf("%q: %v", suffix, err)
		}
	}
}

func TestNodeErrorsOmitKeysInTheURL(t *testing.T) {
	node := serve(t, "/pathsecret?key=querysecret", func(w http.ResponseWriter, r *http.Request) {
		http.Error(w, "cannot GET "+r.RequestURI, http.StatusForbidden)
	})
	_, err := node.Genesis(t.Context())
	if err == nil || !strings.Contains(err.Error(), "403") || strings.Contains(err.Error(), "secret") {
		t.Errorf("got %v", err)
	}
}

func TestNodeDoesNotTreatAMissingListAsEmpty(t *testing.T) {
	node := serve(t, "", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"message":"busy"}`) })
	if _, err := node.Validators(t.Context(), firstKey); err == nil {
		t.Error("a response without validators was accepted")
	}
	if _, err := node.Queued(t.Context()); err == nil {
		t.Error("a response without deposits was accepted")
	}
}

func TestSyncedHeadRejectsANodeThatIsNotCurrent(t *testing.T) {
	parent := beaconchain.Header{Slot: 100}
	header := func(slot uint64, canonical bool) string {
		zero := strings.Repeat("0", 64)
		return fmt.Sprintf(`{"data":{"canonical":%t,"header":{"message":{"slot":"%d","proposer_index":"0",`+
			`"parent_root":%q,"state_root":%q,"body_root":%q}}}}`, canonical, slot, zero, zero, zero)
	}
	known := header(100, true)
	for name, c := range map[string]struct {
		status, parent string
		head           uint64
		want           error
	}{
		"synced":                 {`"sync_distance":"1"`, known, 101, nil},
		"syncing":                {`"is_syncing":true`, known, 101, beaconchain.ErrSyncing},
		"optimistic":             {`"is_optimistic":true`, known, 101, beaconchain.ErrSyncing},
		"execution is offline":   {`"el_offline":true`, known, 101, beaconchain.ErrSyncing},
		"stalled":                {`"sync_distance":"5000"`, known, 101, beaconchain.ErrSyncing},
		"lacks the parent":       {``, "", 99, beaconchain.ErrBehind},
		"lacks the newest block": {``, known, 100, beaconchain.ErrBehind},
		"on a different fork":    {``, header(100, false), 101, beaconchain.ErrBehind},
	} {
		node := serve(t, "", func(w http.ResponseWriter, r *http.Request) {
			switch {
			case strings.HasSuffix(r.URL.Path, "/syncing"):
				fmt.Fprintf(w, `{"data":{%s}}`, c.status)
			case strings.HasSuffix(r.URL.Path, "/head"):
				fmt.Fprint(w, header(c.head, true))
			case c.parent == "":
				http.NotFound(w, r)
			default:
				fmt.Fprint(w, c.parent)
			}
		})
		if slot, err := node.SyncedHead(t.Context(), parent.Root()); !errors.Is(err, c.want) ||
			err == nil && slot != c.head {
			t.Errorf("%s: slot %d, error %v, want %v", name, slot, err, c.want)
		}
	}
}

func TestBlockFailsIfTheDownloadStalls(t *testing.T) {
	n := newNodeOf(t)
	for _, afterHeaders := range []bool{false, true} {
		node := serve(t, "", func(w http.ResponseWriter, r *http.Request) {
			if !strings.Contains(r.URL.Path, "/debug/") {
				n.ServeHTTP(w, r)
				return
			}
			if afterHeaders {
				w.Header().Set("Eth-Consensus-Version", "fulu")
				w.Header().Set("Content-Type", "application/octet-stream")
				w.Write(make([]byte, 1<<16))
			}
			<-r.Context().Done()
		})
		node.SetStallTimeout(100 * time.Millisecond)
		_, _, err := node.Block(t.Context(), n.header.Root())
		if !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "sent no data") {
			t.Errorf("after headers: %t: got %v", afterHeaders, err)
		}
	}
}

func TestAboutReportsTheFallbackToAWholeState(t *testing.T) {
	n := newNodeOf(t)
	n.parts = false
	var message string
	node := serve(t, "", n.ServeHTTP).WithNotify(func(m string) { message = m })
	if _, _, err := node.About(t.Context(), n.header.Root(), 5); err != nil ||
		!strings.Contains(message, "--rest.namespace") {
		t.Errorf("message %q, error %v", message, err)
	}
}

func TestValidatorQueriesNameAtMost20IDs(t *testing.T) {
	var total atomic.Int64
	node := serve(t, "", func(w http.ResponseWriter, r *http.Request) {
		ids := strings.Split(r.URL.Query().Get("id"), ",")
		if total.Add(int64(len(ids))); len(ids) > 20 {
			w.WriteHeader(http.StatusBadRequest)
		}
		fmt.Fprint(w, `{"data":[]}`)
	})
	_, byKey := node.Validators(t.Context(), make([]beaconchain.Pubkey, 21)...)
	_, byIndex := node.ByIndex(t.Context(), make([]int, 65)...)
	if err := errors.Join(byKey, byIndex); err != nil || total.Load() != 21+65 {
		t.Errorf("%d IDs were requested: %v", total.Load(), err)
	}
}

// serveState starts a beacon node with one block. It omits the version header if fork is empty.
func serveState(t *testing.T, h beaconchain.Header, fork string, state []byte) *beaconchain.Node {
	return serve(t, "", func(w http.ResponseWriter, r *http.Request) {
		if !strings.Contains(r.URL.Path, "/debug/") {
			(&nodeOf{header: h}).ServeHTTP(w, r)
			return
		}
		if fork != "" {
			w.Header().Set("Eth-Consensus-Version", fork)
		}
		w.Header().Set("Content-Type", "application/octet-stream")
		w.Write(state)
	})
}

func TestNodeDetectsTheForkWithoutTheVersionHeader(t *testing.T) {
	for _, fork := range []string{"fulu", "gloas"} {
		raw := fixtureOf(t, fork)
		want, err := beaconchain.ParseState(fork, raw)
		if err != nil {
			t.Fatal(err)
		}
		h := beaconchain.Header{State: want.Root()}
		node := serveState(t, h, "", raw)
		if _, got, err := node.Block(t.Context(), h.Root()); err != nil || got.Fork() != fork {
			t.Errorf("%s: %v", fork, err)
		}
		if err := node.Ready(t.Context()); (err == nil) != (fork == "fulu") {
			t.Errorf("%s: Ready returned %v", fork, err)
		}
	}
}

func TestBlockDoesNotReportAnUnreadableStateAsPruned(t *testing.T) {
	var h beaconchain.Header
	for fork, want := range map[string]string{"": "Eth-Consensus-Version", "heze": "update it", "fulu": "damaged"} {
		for _, size := range []int{10, 1 << 20} {
			_, _, err := serveState(t, h, fork, make([]byte, size)).Block(t.Context(), h.Root())
			if err == nil || strings.Count(err.Error(), want) != 1 || strings.Contains(err.Error(), "prune") {
				t.Errorf("fork %q with %d bytes: %v", fork, size, err)
			}
		}
	}
}
