package tablecheck

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// history is a chain on which two operators have left, one after the other. tables[i] is the table at L1 block at[i].
type history struct {
	*avstest.Fixture
	tables [3]types.Hash
	at     [3]uint64
}

func newHistory(t *testing.T) *history {
	h := &history{Fixture: avstest.New(t, avstest.Options{Operators: 3})}
	manager, err := AllocationManager.NewAllocationManager(h.Deployment.AllocationManager, h.L1.Client())
	must(t, err)
	left := map[types.Address]bool{}
	for i := range h.tables {
		if i > 0 {
			operator, err := h.L1.Signer(i)
			must(t, err)
			tx, err := manager.DeregisterFromOperatorSets(operator,
				AllocationManager.IAllocationManagerTypesDeregisterParams{
					Operator: operator.From, Avs: h.Deployment.EspressoAVS, OperatorSetIds: []uint32{0}})
			must(t, err)
			h.Mine(t, 1)
			devl1test.Mined(t, h.L1, tx)
			left[types.Address(operator.From)] = true
		}
		var members []committee.Member
		for _, m := range h.Start.Table {
			if !left[m.Operator] {
				members = append(members, m)
			}
		}
		table, err := committee.New(0, types.Hash{}, members)
		must(t, err)
		h.tables[i] = table.Commitment()
		h.at[i], err = h.L1.Client().BlockNumber(t.Context())
		must(t, err)
	}
	h.Mine(t, 6)
	return h
}

func (h *history) checker(t *testing.T, urls ...string) *Checker {
	l1, err := chain.New(chain.Config{URLs: urls, ChainID: h.L1.ChainID(), Timeout: time.Minute})
	must(t, err)
	t.Cleanup(l1.Close)
	c, err := New(Config{
		Chain: l1, Deployment: h.Deployment, Start: h.Start, File: filepath.Join(t.TempDir(), "tables.json"),
		MaxWait: time.Minute, Now: func() time.Time { return time.UnixMilli(int64(h.Start.Block.Header.TimestampMs)) },
	})
	must(t, err)
	return c
}

// faultyEndpoint returns the URL of an endpoint that reports wrong weights.
func (h *history) faultyEndpoint(t *testing.T) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		response, err := http.Post(h.L1.HTTP(), "application/json", r.Body)
		if err != nil {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		defer response.Body.Close()
		body, _ := io.ReadAll(response.Body)
		weight := uint64(h.Start.Table[0].Weight)
		w.Write(bytes.ReplaceAll(body, fmt.Appendf(nil, "%064x", weight), fmt.Appendf(nil, "%064x", weight+1)))
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func want(t *testing.T, c *Checker, table Table, result Result) {
	t.Helper()
	if got := c.Check(t.Context(), table); got != result {
		t.Errorf("%+v is %s, want %s", table, got, result)
	}
}

func TestChecker(t *testing.T) {
	h := newHistory(t)
	archive, faulty := h.L1.HTTP(), h.faultyEndpoint(t)
	pruned := rpctest.New(t, archive, rpctest.Behaviour{StateKept: 4}).URL
	root := func(era types.Era, table types.Hash, l1 uint64) Table {
		return OfRoot(&types.Words{Slot: types.Slot{Era: era},
			Header: types.Header{NextTable: table, L1: types.L1Ref{Number: l1}}})
	}
	honest := root(0, h.tables[1], h.at[1])
	resume := OfResume(types.Resume{Table: h.tables[0], NextTable: h.tables[1], L1: types.L1Ref{Number: h.at[0]}})
	for name, test := range map[string]struct {
		table  Table
		result Result
		urls   []string
	}{
		"Honest":                   {honest, True, []string{archive}},
		"TableZero":                {root(0, types.Hash{}, h.at[0]), True, []string{pruned}},
		"Genesis":                  {root(0, h.tables[0], h.Start.Block.Header.L1.Number), True, []string{pruned}},
		"Invented":                 {root(0, types.Hash{1}, h.at[0]), False, []string{archive}},
		"FutureL1Block":            {root(0, types.Hash{1}, 1<<40), False, []string{pruned}},
		"StakeThatHasLeft":         {root(0, h.tables[0], h.at[1]), False, []string{archive}},
		"FallbackWithLaterTable":   {root(1, h.tables[1], h.at[0]), True, []string{archive}},
		"FallbackWithEarlierTable": {root(1, h.tables[1], h.at[2]), False, []string{archive}},
		"SecondTableOfAResume":     {resume[1], True, []string{archive}},
		"Pruned":                   {honest, Unchecked, []string{pruned}},
		"PrunedButStillCurrent":    {root(0, h.tables[2], h.at[2]), True, []string{pruned}},
		"OnlyEndpointIsTrusted":    {honest, False, []string{faulty}},
		"OneOfTwoEndpointsFaulty":  {honest, Unchecked, []string{faulty, archive}},
		"OneOfThreeFaulty":         {honest, True, []string{faulty, archive, archive + "/"}},
	} {
		t.Run(name, func(t *testing.T) { want(t, h.checker(t, test.urls...), test.table, test.result) })
	}
	t.Run("LaggingEndpointMayLackTheTable", func(t *testing.T) {
		c := h.checker(t, archive)
		later := c.cfg.Now().Add(time.Hour)
		c.cfg.Now = func() time.Time { return later }
		want(t, c, root(1, types.Hash{1}, h.at[2]), Unchecked)
		want(t, c, root(0, types.Hash{1}, 1<<40), Unchecked)
	})
	t.Run("StopsWaitingForASilentEndpoint", func(t *testing.T) {
		c := h.checker(t, rpctest.New(t, archive, rpctest.Behaviour{Silent: true}).URL)
		c.cfg.MaxWait = time.Millisecond
		want(t, c, honest, Unchecked)
	})
	t.Run("ComparesOnceTheL1BlockIsFinal", func(t *testing.T) {
		c, table := h.checker(t, archive), root(0, types.Hash{1}, h.at[2]+6)
		want(t, c, table, Unchecked)
		h.Mine(t, int(h.L1.Finality()))
		must(t, c.Poll(t.Context()))
		want(t, c, table, False)
	})
	t.Run("RetainsFalseTables", func(t *testing.T) { retainsFalseTables(t, h, pruned) })
	t.Run("RetriesAfterARestart", func(t *testing.T) { retriesAfterARestart(t, h, pruned) })
}

// A resume of a halted chain names a table with a much later L1 block, at which some of its stake has left.
func TestCheckerOnlyWarnsOfARenewedTable(t *testing.T) {
	h := newHistory(t)
	h.Start.Window, h.Start.Params.RootLag = 16, 1
	h.Mine(t, 8+int(h.L1.Finality()))
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		root := types.Words{Header: types.Header{L1: types.L1Ref{Number: h.at[1]}}}
		if strings.HasSuffix(r.URL.Path, fmt.Sprint("/", uint64(h.Start.Params.Root(2)))) {
			root.Header.NextTable = h.tables[1] // The later roots keep this table.
		}
		json.NewEncoder(w).Encode(schema.NewHeader(&root))
	}))
	defer node.Close()
	endpoint := h.L1.HTTP()
	withNode := func() *Checker {
		cfg := h.checker(t, endpoint).cfg
		cfg.Nodes = []*operatorapi.Node{{URL: node.URL, Client: node.Client()}}
		c, err := New(cfg)
		must(t, err)
		return c
	}
	renewed := Table{Epoch: 5, Commitment: h.tables[1], L1Block: h.at[2] + 12}
	want(t, withNode(), renewed, Unchecked)
	want(t, withNode(), Table{Epoch: 5, Commitment: types.Hash{1}, L1Block: renewed.L1Block}, False)
	want(t, withNode(), Table{Epoch: 5, Commitment: h.tables[1], L1Block: renewed.L1Block, Exact: true}, False)
	want(t, withNode(), Table{Epoch: 5, Commitment: h.tables[1], L1Block: h.at[2]}, False)
	want(t, h.checker(t, h.L1.HTTP()), renewed, False)
	informed := h.checker(t, h.L1.HTTP())
	want(t, informed, Table{Epoch: 5, Commitment: h.tables[1], L1Block: h.at[1], Exact: true}, True)
	want(t, informed, renewed, Unchecked)

	// Only a resume renews a table. That also holds if the light client has reported the root's table first.
	for _, stale := range h.tables[:2] {
		root := OfRoot(&types.Words{Slot: types.Slot{Epoch: 3, Era: 1},
			Header: types.Header{NextTable: stale, L1: types.L1Ref{Number: renewed.L1Block}}})
		c := withNode()
		want(t, c, Table{Epoch: 5, Commitment: stale, L1Block: renewed.L1Block}, Unchecked)
		want(t, c, root, False)
	}

	// This endpoint has the state of the named block, but not that of the original one.
	endpoint = rpctest.New(t, endpoint, rpctest.Behaviour{StateKept: 10}).URL
	want(t, withNode(), Table{Epoch: 5, Commitment: types.Hash{1}, L1Block: renewed.L1Block, Exact: true}, False)
	want(t, withNode(), renewed, Unchecked)
}

func retriesAfterARestart(t *testing.T, h *history, pruned string) {
	first, cfg := h.checker(t, pruned), h.checker(t, h.L1.HTTP()).cfg
	want(t, first, Table{Epoch: 5, Commitment: types.Hash{1}, L1Block: h.at[0]}, Unchecked)
	cfg.File = first.cfg.File
	restarted, err := New(cfg)
	must(t, err)
	must(t, restarted.Poll(t.Context()))
	if restarted.Health() == nil {
		t.Error("the false table was not found after a restart with an archive endpoint")
	}
}

func retainsFalseTables(t *testing.T, h *history, pruned string) {
	first, second := h.checker(t, h.L1.HTTP()), h.checker(t, pruned)
	second.cfg.File = first.cfg.File
	want(t, first, Table{Epoch: 5, Commitment: types.Hash{1}, L1Block: h.at[1], Exact: true}, False)
	want(t, second, Table{Commitment: h.tables[2], L1Block: h.at[2]}, True) // A second process writes the file.
	restarted, err := New(second.cfg)
	must(t, err)
	for e := range types.Epoch(2 * maxRecords) {
		restarted.add(Table{Epoch: e, Commitment: types.Hash{2}}, 0)
	}
	want(t, restarted, Table{Epoch: 6, Commitment: types.Hash{1}, L1Block: h.at[1]}, False) // It is kept for an epoch.
	want(t, restarted, Table{Epoch: 5, Commitment: types.Hash{1}, L1Block: h.at[0]}, False) // A resume names it.
	if len(restarted.records) != maxRecords {
		t.Errorf("%d records", len(restarted.records))
	}
}

func TestLoadRejectsADamagedFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "tables.json")
	for _, text := range []string{"", `{"version":2}`, `{"version":1,"tables":[null]}`, `{"version":1,"tables":[{}]}`} {
		must(t, os.WriteFile(path, []byte(text), 0o600))
		if _, err := load(path); err == nil || !strings.Contains(err.Error(), path) {
			t.Errorf("%q: %v", text, err)
		}
	}
}
