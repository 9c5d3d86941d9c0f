package slasher_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/app/offense"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// configure writes the files of a slasher whose only operator serves the table of epoch 2.
func (f *slasherFixture) configure(table *committee.Committee) (path string, cfg *slasher.Config) {
	mux := http.NewServeMux()
	mux.HandleFunc("/v0/node/stake-table/2", func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(schema.NewStakeTable(f.Start.Domain, f.Start.Params, table))
	})
	node := httptest.NewServer(mux)
	f.t.Cleanup(node.Close)
	free, err := p2p.Loopback()
	f.must(err)
	f.must(f.Deployment.Save(filepath.Join(f.dir, "deployment.json")))
	f.must(os.WriteFile(filepath.Join(f.dir, "password"), []byte("correct horse\n"), 0o600))
	password, err := keystore.ReadPasswordFile(filepath.Join(f.dir, "password"))
	f.must(err)
	f.must(keystore.CreateECDSA(filepath.Join(f.dir, "key.json"), f.L1.Account(f.payer).Key, password, keystore.Light))
	path = filepath.Join(f.dir, "slasher.yaml")
	f.must(os.WriteFile(path, fmt.Appendf(nil, `data_dir: data
deployment: deployment.json
l1_rpc: [%s]
operators: [%s]
listen: %s
account: {keystore: key.json, password_file: password, confirmations: 1, poll: 20ms}
poll: 20ms
log_level: error
`, f.L1.HTTP(), node.URL, free), 0o600))
	cfg, err = slasher.LoadConfig(path)
	f.must(err)
	return path, cfg
}

// submit does what `espresso slasher submit --broadcast` does, for a certificate and a vote of operator 1 in epoch 2.
func (f *slasherFixture) submit(cfg *slasher.Config) error {
	ctx, stop := contextUntil(f.t)
	defer stop()
	eth, err := daemon.OpenEthereum(ctx, &cfg.Config, false, zerolog.Nop())
	f.must(err)
	defer eth.Close()
	slot := types.Slot{Epoch: 2, View: 5}
	proof := offense.Proof{Single: f.cases(&types.QCMsg{QC: f.certificate(types.Vote{Slot: slot}, 0, 1, 2)},
		f.vote(1, types.Vote{Slot: slot, Block: types.Hash{1}}))[0]}.ForContract()
	c, err := offense.Verify(ctx, cfg, eth, proof)
	f.must(err)
	done := make(chan error, 1)
	go func() { done <- offense.Submit(ctx, cfg, eth, proof, c) }()
	avstest.Until(f.t, func() bool {
		// Only mine for a transaction or for finality, so that the evidence cannot expire on a slow machine.
		pending, err := f.L1.Client().PendingNonceAt(ctx, f.L1.Account(f.payer).Address)
		if f.must(err); pending > f.Nonce(f.t, f.payer) || f.magnitude(1) < f.magnitude(0) {
			f.Mine(f.t, 1)
		}
		return len(done) > 0
	})
	return <-done
}

func TestSubmitAuditsTable(t *testing.T) {
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, EpochBlocks: 16, Window: 120}))
	w.announce(w.laterTable())
	_, cfg := w.configure(w.laterTable())
	full := w.magnitude(0)
	w.must(w.submit(cfg))
	w.wantLeft(full, 100, 90, 100, 100)
}

func TestSubmitAndServiceReportFalseTable(t *testing.T) {
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, EpochBlocks: 16, Window: 120}))
	table := w.Crowd(t, 2, 1)
	w.announce(table)
	w.Mine(t, int(w.L1.Finality())+1)
	_, cfg := w.configure(table)
	if err := w.submit(cfg); err == nil || !strings.Contains(err.Error(), "fails its audit") {
		t.Errorf("submit: %v", err)
	}

	// Choose the port again, because another test may have taken it in the meantime.
	w.dir = t.TempDir()
	path, cfg := w.configure(table)
	ctx, stop := contextUntil(t)
	defer stop()
	done := make(chan error, 1)
	go func() { done <- daemon.Slasher(ctx, path, false) }()
	shows := func(route, text string) bool {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+cfg.Listen+route, nil)
		w.must(err)
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return false
		}
		defer func() { _ = response.Body.Close() }()
		body, err := io.ReadAll(response.Body)
		return err == nil && strings.Contains(string(body), text)
	}
	avstest.Until(t, func() bool {
		return len(done) > 0 || shows("/metrics", "espresso_stake_tables_false 1") && shows("/healthz", "epoch 2")
	})
	if len(done) > 0 {
		t.Fatalf("the slasher exited: %v", <-done)
	}
	stop()
	w.must(<-done)
}

// The offense happens during an outage of the endpoint, which then lacks the state of the finalized block.
func TestServiceRestartsAndSlashesWithoutFinalizedState(t *testing.T) {
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, EpochBlocks: 16, Window: 120}))
	w.Mine(t, 10)
	path, cfg := w.configure(w.laterTable())
	eth, err := daemon.OpenEthereum(t.Context(), &cfg.Config, true, zerolog.Nop())
	w.must(err)
	eth.Close()

	list := []schema.Evidence{{Bytes: w.twoVotes(1, 5).Encode()}}
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		json.NewEncoder(w).Encode(list)
	}))
	defer node.Close()
	provider := rpctest.New(t, w.L1.HTTP(), rpctest.Behaviour{Down: 1})
	text, err := os.ReadFile(path)
	w.must(err)
	changes := strings.NewReplacer(w.L1.HTTP()+"]", provider.URL+"]", cfg.Operators[0]+"]", node.URL+"]",
		"listen: "+cfg.Listen, "reward: false")
	w.must(os.WriteFile(path, []byte(changes.Replace(string(text))), 0o600))
	ctx, stop := contextUntil(t)
	defer stop()
	full, done := w.magnitude(0), make(chan error, 1)
	go func() { done <- daemon.Slasher(ctx, path, true) }()
	avstest.Until(t, func() bool { return len(done) > 0 || provider.MethodCounts()["eth_chainId"] > 3 })
	provider.SetBehaviour(rpctest.Behaviour{Finality: 8, StateKept: 4})
	avstest.Until(t, func() bool {
		pending, err := w.L1.Client().PendingNonceAt(ctx, w.L1.Account(w.payer).Address)
		if w.must(err); pending > w.Nonce(t, w.payer) {
			w.Mine(t, 1)
		}
		return len(done) > 0 || w.magnitude(1) < full
	})
	stop()
	w.must(<-done)
	w.wantLeft(full, 100, 90, 100, 100)
}
