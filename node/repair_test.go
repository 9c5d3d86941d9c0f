package node_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/damagetest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/operator/store"
)

// running is a node that is allowed to exit with an error, and whose clock a test can advance.
type running struct {
	url   string
	ahead atomic.Int64 // nanoseconds
	stop  context.CancelFunc
	done  chan struct{}
	err   error // valid once done is closed
}

func run(t *testing.T, c *apitest.Chain, kept archive.Archive, keep node.Keep, urls ...string) *running {
	t.Helper()
	cfg, r := node.DefaultConfig(), &running{done: make(chan struct{})}
	cfg.Operators, cfg.Keep, cfg.API.RatePerSec, cfg.API.Burst = urls, keep, 1e6, 1<<20
	n, err := node.New(cfg, node.Dependencies{Trust: node.Trust{Domain: c.Domain, Params: c.Epochs, Table: c.Table(0)},
		Archive: kept, Log: zerolog.Nop(),
		Now: func() time.Time { return time.Now().Add(time.Duration(r.ahead.Load())) }})
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	r.url, r.stop = "http://"+listener.Addr().String(), stop
	go func() {
		defer close(r.done)
		r.err = errors.Join(n.Run(ctx, listener), kept.Close())
	}()
	t.Cleanup(func() { _ = r.wait() })
	return r
}

// wait stops the node and returns its error.
func (r *running) wait() error {
	r.stop()
	<-r.done
	return r.err
}

func (r *running) exited() bool {
	select {
	case <-r.done:
		return true
	default:
		return false
	}
}

// awaitStatus waits for a response with a status and a text.
func (r *running) awaitStatus(t *testing.T, path string, status int, text string) {
	t.Helper()
	eventually(t, fmt.Sprintf("%s returns %d %q", path, status, text), func() bool {
		if r.exited() {
			t.Fatalf("the node has exited: %v", r.err)
		}
		got, body := get(r.url + path)
		return got == status && strings.Contains(body, text)
	})
}

func get(url string) (int, string) {
	response, err := http.Get(url)
	if err != nil {
		return 0, ""
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return 0, ""
	}
	return response.StatusCode, string(body)
}

func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(2 * time.Minute); !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}

// fillDisk follows a chain into a directory in two runs, each of which writes a payload file. It returns the heights of
// the large payloads, each with the path of its transaction.
func fillDisk(t *testing.T, c *apitest.Chain, op *apitest.Node, dir, from string) map[types.Height]string {
	large := map[types.Height]string{}
	for round := range 2 {
		op.Do(func(c *apitest.Chain) {
			big := tx(42, fmt.Sprintf("%100000d", round))
			large[c.Append(big).Height] = "transaction/hash/" + schema.TxHash(big.Hash()).String() + "/noproof"
			for range 4 {
				c.Append()
			}
		})
		r := run(t, c, openDisk(t, dir), node.Keep{}, from)
		await(t, r.url, c.Tip())
		if err := r.wait(); err != nil {
			t.Fatal(err)
		}
	}
	return large
}

func TestFullNodeRepairsOrReportsEveryDamagedFile(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	c, op := operators(t, 6)
	dir, from := filepath.Join(t.TempDir(), "chain"), serve(t, op)
	large := fillDisk(t, c, op, dir, from)
	damagetest.Each(t, dir, []string{".sst", ".log", ".bulk"}, func(t *testing.T, file string) {
		kept, err := archive.OpenDisk(dir, zerolog.Nop(), func(err error) { t.Error(err) })
		reported := false
		if err == nil {
			r := run(t, c, kept, node.Keep{}, from)
			for h, transaction := range large {
				for _, path := range []string{fmt.Sprint("header/", h), fmt.Sprint("payload/", h), transaction} {
					reported = checkResponse(t, r, from, "/v0/availability/"+path, h, dir) || reported
				}
			}
			if !reported && !r.exited() {
				eventually(t, "the repair is finished", func() bool {
					status, body := get(r.url + "/healthz")
					return status == http.StatusOK || strings.Contains(body, dir) || r.exited()
				})
			}
			err = r.wait()
		}
		var damage *store.DamageError
		if err != nil && (!errors.As(err, &damage) || !strings.Contains(damage.Remedy(), dir)) {
			t.Fatalf("the error does not name the directory to remove: %v", err)
		}
		if (reported || err != nil) && filepath.Ext(file) == ".bulk" {
			t.Fatalf("the node did not repair this file: %v", err)
		}
	})
}

// checkResponse waits until the node responds like its source, exits, or reports damage in its health check.
func checkResponse(t *testing.T, r *running, from, path string, h types.Height, dir string) (reported bool) {
	_, want := get(from + path)
	eventually(t, path+" is served", func() bool {
		hasBlock, _ := get(fmt.Sprint(r.url, "/v0/availability/header/", h))
		status, body := get(r.url + path)
		switch {
		case status == http.StatusOK && body == want:
			return true
		case status == http.StatusOK, status == http.StatusGone, status == http.StatusNotFound && hasBlock == 200:
			t.Fatalf("wrong response to %s: %d %.200s", path, status, body)
		}
		_, health := get(r.url + "/healthz")
		reported = strings.Contains(health, "remove the directory "+dir)
		return reported || r.exited()
	})
	return reported
}

// The background verifier finds the loss without any request. The node reports it while no operator has the payload.
func TestFullNodeReportsALostPayloadUntilASourceHasIt(t *testing.T) {
	t.Parallel()
	c, op := operators(t, 6)
	dir, from := t.TempDir(), serve(t, op)
	fillDisk(t, c, op, dir, from)
	if err := os.Remove(filepath.Join(dir, "0000000000000001.bulk")); err != nil {
		t.Fatal(err)
	}
	r := run(t, c, openDisk(t, dir), node.Keep{}, serve(t, &pruned{op, 10}))
	r.awaitStatus(t, "/healthz", http.StatusServiceUnavailable, "stored payloads are damaged")
	r.awaitStatus(t, "/v0/status/metrics", http.StatusOK, "espresso_store_pending_repairs 1")
	r.awaitStatus(t, "/v0/availability/payload/7", http.StatusServiceUnavailable, "")
	awaitClaim(t, r.url, schema.Archive{From: 8, Namespaces: namespaces()})
	if err := r.wait(); err != nil {
		t.Fatal(err)
	}
	r = run(t, c, openDisk(t, dir), node.Keep{}, serve(t, &pruned{op, 10}), from)
	r.awaitStatus(t, "/healthz", http.StatusOK, "")
	if status, _ := get(r.url + "/v0/availability/payload/7"); status != http.StatusOK {
		t.Errorf("the repaired payload returns %d", status)
	}
}

func TestFullNodeIsUnhealthyWithoutNewBlocks(t *testing.T) {
	t.Parallel()
	c, op := operators(t, 6)
	r := run(t, c, openDisk(t, t.TempDir()), node.Keep{}, serve(t, op))
	await(t, r.url, c.Tip())
	r.awaitStatus(t, "/v0/status/metrics", http.StatusOK, "espresso_healthy 1")
	r.ahead.Store(int64(3 * time.Minute))
	r.awaitStatus(t, "/healthz", http.StatusServiceUnavailable, "no new block was stored")
	r.awaitStatus(t, "/v0/status/metrics", http.StatusOK, "espresso_healthy 0")
	op.Do(func(c *apitest.Chain) { c.Append(); c.Append() })
	r.awaitStatus(t, "/healthz", http.StatusOK, "")
}
