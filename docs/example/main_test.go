package main

import (
	"context"
	"encoding/json"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// stoppingWriter records the program's output, and stops the program at its first write.
type stoppingWriter struct {
	strings.Builder
	stop context.CancelFunc
}

func (u *stoppingWriter) Write(b []byte) (int, error) {
	defer u.stop()
	return u.Builder.Write(b)
}

func TestTheExampleReadsWhatItSubmitted(t *testing.T) {
	chain := apitest.NewChain(t, 1, 1, 1, 1, 1)
	node := apitest.NewNode(chain, mempool.DefaultLimits())
	server, err := api.New(node, prometheus.NewRegistry(), zerolog.Nop(), time.Now, api.DefaultLimits())
	if err != nil {
		t.Fatal(err)
	}
	front := httptest.NewServer(server.Handler())
	defer front.Close()
	defer front.CloseClientConnections()
	table, err := json.Marshal(schema.NewStakeTable(chain.Domain, chain.Epochs, chain.Table(0)))
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "table.json")
	if err := os.WriteFile(file, table, 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	go func() { // keep producing blocks in the background
		for ctx.Err() == nil {
			node.Propose()
			select {
			case <-ctx.Done():
			case <-time.After(10 * time.Millisecond):
			}
		}
	}()
	out := &stoppingWriter{stop: stop}
	if err := rollup(ctx, front.URL, file, out); ctx.Err() == nil {
		t.Fatal(err)
	}
	if !strings.HasSuffix(out.String(), ": hello\n") {
		t.Fatalf("it printed %q", out.String())
	}
}

func TestTheDocumentShowsTheExample(t *testing.T) {
	source, err := os.ReadFile("main.go")
	if err != nil {
		t.Fatal(err)
	}
	document, err := os.ReadFile(filepath.Join("..", "rollups", "clients.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, body, _ := strings.Cut(string(source), "func rollup(")
	_, body, _ = strings.Cut(body, "{\n")
	shown := strings.ReplaceAll("\n"+strings.TrimSuffix(body, "}\n"), "\n\t", "\n")
	if !strings.Contains(string(document), "```go"+shown+"```") {
		t.Errorf("docs/rollups/clients.md should have:%s", shown)
	}
}
