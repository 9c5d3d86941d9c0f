package devnet

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
)

func TestVerifiedTxsReadsOnlyOldPrunedBlocksFromTheArchive(t *testing.T) {
	respond := func(status int) *client.Client {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(status)
			_, _ = io.WriteString(w, "{}")
		}))
		t.Cleanup(server.Close)
		node, err := client.New([]string{server.URL})
		if err != nil {
			t.Fatal(err)
		}
		return node
	}
	pruning := respond(http.StatusGone)
	v := newVerifiedTxs(&Network{cfg: DefaultConfig(), nodes: []*client.Client{respond(http.StatusOK), pruning}}, 1)

	old, cancelOld := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancelOld()
	if err := v.block(old, nil, pruning, fullBlock{1, time.Now().Add(-time.Hour)}); err != nil {
		t.Errorf("a block from before the retention period: %v", err)
	}
	recent, cancelRecent := context.WithTimeout(t.Context(), 10*pollEvery)
	defer cancelRecent()
	if err := v.block(recent, nil, pruning, fullBlock{1, time.Now()}); err == nil {
		t.Error("an operator has pruned a recent block, and the check passes")
	}
}
