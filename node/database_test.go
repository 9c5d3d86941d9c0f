//go:build unix

package node_test

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/node/postgres"
	"github.com/espresso-avs/espresso/node/postgres/pgtest"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

func database(t *testing.T, url string) archive.Archive {
	t.Helper()
	a, err := postgres.New(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func growBy(op *apitest.Node, blocks int) {
	op.Do(func(c *apitest.Chain) {
		for range blocks {
			grow(c, len(c.Blocks))
		}
		c.Append()
		c.Append()
	})
}

func TestFullNodeWorksBehindPgBouncerInTransactionMode(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	server := pgtest.Start(t)
	url := server.Pooled(t, server.New(t))
	c, op := operators(t, 45)
	from := serve(t, op)
	for range 2 { // the second run gets server connections that the first one has used
		r := run(t, c, database(t, url), node.Keep{}, from)
		await(t, r.url, c.Tip())
		var readers sync.WaitGroup
		for range 6 {
			readers.Go(func() {
				for h := 1; h <= 20; h++ {
					if status, body := get(fmt.Sprint(r.url, "/v0/availability/block/", h)); status != http.StatusOK {
						t.Errorf("block %d: %d %s", h, status, body)
					}
				}
			})
		}
		readers.Wait()
		compareAnswers(t, c, from, r.url)
		r.awaitStatus(t, "/v0/search/transactions/42?sender=0x6669", http.StatusOK, "height")
		if err := r.wait(); err != nil {
			t.Fatal(err)
		}
		growBy(op, 5)
	}
}

func TestFullNodeReportsAndSurvivesDatabaseOutages(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	server := pgtest.Start(t)
	url := server.New(t)
	c, op := operators(t, 6)
	server.Stop()
	r := run(t, c, database(t, url), node.Keep{}, serve(t, op))
	r.awaitStatus(t, "/healthz", http.StatusServiceUnavailable, `"database"`)
	server.Restart(t)
	r.awaitStatus(t, "/healthz", http.StatusOK, "")

	server.Stop() // The database stops while the node has nothing to write.
	r.awaitStatus(t, "/healthz", http.StatusServiceUnavailable, `"database"`)
	r.awaitStatus(t, "/readyz", http.StatusServiceUnavailable, `"database"`)
	r.awaitStatus(t, "/v0/availability/payload/1", http.StatusServiceUnavailable, "")
	growBy(op, 3)
	// The database comes back read-only, as it does after a failover to a standby.
	server.Restart(t, "default_transaction_read_only=on")
	r.awaitStatus(t, "/healthz", http.StatusServiceUnavailable, "rejects writes")
	r.awaitStatus(t, "/v0/availability/payload/1", http.StatusOK, "")

	server.Stop()
	server.Restart(t)
	r.awaitStatus(t, fmt.Sprint("/v0/availability/header/", c.Tip()), http.StatusOK, "")
	r.awaitStatus(t, "/healthz", http.StatusOK, "")

	wrong := run(t, c, database(t, strings.Replace(url, "dbname=", "dbname=x", 1)), node.Keep{}, serve(t, op))
	if <-wrong.done; wrong.err == nil || errors.Is(wrong.err, archive.ErrUnavailable) {
		t.Errorf("an unknown database must be an error of the configuration: %v", wrong.err)
	}
}

// Two nodes write the same blocks at the same time. A third one cannot reach its operator, and still serves them.
func TestFullNodesShareADatabase(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	url := pgtest.Start(t).New(t)
	c, op := operators(t, 6)
	from := serve(t, op)
	var nodes []*running
	for _, source := range []string{from, from, "http://" + freeAddress(t)} {
		nodes = append(nodes, run(t, c, database(t, url), node.Keep{}, source))
	}
	for _, blocks := range []int{0, 20, 40} {
		growBy(op, blocks)
		for _, r := range nodes {
			r.awaitStatus(t, "/v0/node/block-height", http.StatusOK, fmt.Sprint(c.Tip()+1))
		}
	}
	for _, r := range nodes {
		r.awaitStatus(t, "/v0/node/stake-table/2", http.StatusOK, "")
		compareAnswers(t, c, from, r.url)
	}
	conn, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	var count int
	if err := conn.QueryRow(t.Context(), "select count(*) from blocks").Scan(&count); count != int(c.Tip())+1 {
		t.Errorf("%d blocks are stored, want %d: %v", count, c.Tip()+1, err)
	}
}
