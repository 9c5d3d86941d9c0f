package registry_test

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
)

// Ethereum nodes prune the logs of the light client's start, some without returning an error. The genesis must then
// come from a saved file.
func TestLoadStartUsesRecordIfLogsArePruned(t *testing.T) {
	w := newTestChain(t, 100, 200)
	w.start()
	must(t, w.Mine(60))
	truth, err := registry.Genesis(t.Context(), w.chain, w.d)
	must(t, err)
	pruned := rpctest.New(t, w.HTTP(), rpctest.Behaviour{LogsKept: 20}).URL
	silent := rpctest.New(t, w.HTTP(), rpctest.Behaviour{LogsKept: 20, Forgets: true}).URL
	own, beside := filepath.Join(t.TempDir(), "genesis.json"), filepath.Join(t.TempDir(), "devnet.genesis.json")
	same := func(files []string, urls ...string) {
		t.Helper()
		got, err := registry.LoadStart(t.Context(), w.reader(urls...), w.d, files...)
		must(t, err)
		if got.Block.Hash() != truth.Block.Hash() || got.Genesis != truth.Genesis {
			t.Errorf("another start: %+v", got.Genesis)
		}
	}

	for _, url := range []string{pruned, silent} {
		_, err := registry.LoadStart(t.Context(), w.reader(url), w.d, own, beside)
		if !errors.Is(err, registry.ErrForgotten) || !strings.Contains(err.Error(), "save it as "+beside) {
			t.Fatalf("got %v", err)
		}
	}
	same(nil, silent, w.HTTP())
	same([]string{own, beside}, pruned, silent, w.HTTP())
	same([]string{own}, pruned)
	same([]string{beside}, silent)
	must(t, os.WriteFile(own, []byte("{"), 0o600))
	same([]string{own, beside}, pruned) // Loading the valid record also repairs the corrupt file.
	same([]string{own}, pruned)
}

func TestLoadStartRejectsForgedRecord(t *testing.T) {
	w := newTestChain(t, 100, 200)
	w.start()
	must(t, w.Mine(60))
	start, err := registry.Genesis(t.Context(), w.chain, w.d)
	must(t, err)
	good, err := json.Marshal(start.Record())
	must(t, err)
	pruned := rpctest.New(t, w.HTTP(), rpctest.Behaviour{LogsKept: 20}).URL
	for name, forge := range map[string]func(r *registry.Record){
		"another stake": func(r *registry.Record) { r.Members[0].Stake++ },
		"a member less": func(r *registry.Record) { r.Members = r.Members[:1] },
		"another block": func(r *registry.Record) { r.Started.Block-- },
		"a later block": func(r *registry.Record) { r.Started.Block += 1000 },
		"another proof": func(r *registry.Record) { r.Started.Proof[0][9] ^= 1 },
		"no proof":      func(r *registry.Record) { r.Started.Proof = nil },
		"another place": func(r *registry.Record) { r.Started.Index++ },
		"newer version": func(r *registry.Record) { r.Version++ },
		"another table": func(r *registry.Record) { r.Commitment = types.Hash{1} },
	} {
		var r registry.Record
		must(t, json.Unmarshal(good, &r))
		forge(&r)
		path := filepath.Join(t.TempDir(), "genesis.json")
		must(t, r.Save(path))
		if _, err := registry.LoadStart(t.Context(), w.reader(pruned), w.d, path); !errors.Is(err,
			registry.ErrForgotten) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
