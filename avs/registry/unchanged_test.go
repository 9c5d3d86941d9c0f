package registry_test

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"reflect"
	"strings"
	"sync"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	geth "github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// traffic is what a node has requested from its providers.
type traffic struct {
	calls, lists, bytes int    // The eth_calls, those of them that are getMembers, and the bytes in both directions.
	creation            []byte // The code of the last simulated contract creation.
}

// meter is a transport that counts requests.
type meter struct {
	mu sync.Mutex
	traffic
}

func (m *meter) take() (t traffic) {
	m.mu.Lock()
	defer m.mu.Unlock()
	t, m.traffic = m.traffic, traffic{}
	return t
}

func (m *meter) RoundTrip(r *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	r = r.Clone(r.Context())
	r.Body = io.NopCloser(bytes.NewReader(body))
	response, err := http.DefaultTransport.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	reply, err := io.ReadAll(response.Body)
	m.count(body, len(reply))
	out := *response
	out.Body = io.NopCloser(bytes.NewReader(reply))
	return &out, err
}

func (m *meter) count(request []byte, replyBytes int) {
	manager, _ := AllocationManager.AllocationManagerMetaData.GetAbi()
	m.mu.Lock()
	defer m.mu.Unlock()
	m.calls += bytes.Count(request, []byte(`"eth_call"`))
	m.lists += bytes.Count(request, []byte(`"`+hexutil.Encode(manager.Methods["getMembers"].ID)))
	m.bytes += len(request) + replyBytes
	var q struct {
		Method string
		Params []struct{ To, Input hexutil.Bytes }
	}
	if request[0] == '{' && json.Unmarshal(request, &q) == nil && q.Method == "eth_call" && q.Params[0].To == nil {
		m.creation = q.Params[0].Input
	}
}

// extend adds a block with the given actions.
func (s *simChain) extend(actions ...operatorAction) *simBlock {
	head := s.newest()
	b := s.seal(s.block(head), actions, 0)
	s.adopt([]*simBlock{b}, head+1)
	return b
}

// crowdedChain returns a chain with n members. Only poolSize of them have distinct keys, which keeps it cheap.
func crowdedChain(n int) *simChain {
	l, actions := newSimChain(0, n, 1), make([]operatorAction, n)
	for i := range actions {
		actions[i] = operatorAction{join, i, uint64(2 * i)}
	}
	l.extend(actions...)
	return l
}

func tableAt(t testing.TB, n *node, b *simBlock) *registry.Table {
	t.Helper()
	table, err := n.Table(t.Context(), b.ref())
	must(t, err)
	return table
}

func TestReaderConfirmsLargeTableWithFewCalls(t *testing.T) {
	testsize.Slow(t)
	d, l, m := simDeployment(t), crowdedChain(largeSet), new(meter)
	one := newNode(t, d, chain.Config{URLs: []string{newSimRPC(t, d, l).URL}, Transport: m})
	first := tableAt(t, one, l.extend())
	m.take()
	second := tableAt(t, one, l.extend())
	if len(second.Members)+len(second.LeftOut) != largeSet || !reflect.DeepEqual(first.Members, second.Members) ||
		!reflect.DeepEqual(first.Sockets, second.Sockets) {
		t.Error("the table has changed")
	}
	if used := m.take(); used.calls > 300 || used.lists > 0 || used.bytes > 3<<20 {
		t.Errorf("%d calls, %d of them to getMembers, with %d bytes", used.calls, used.lists, used.bytes)
	}
}

func BenchmarkReaderUnchangedTable(b *testing.B) {
	d, l, m := simDeployment(b), crowdedChain(largeSet), new(meter)
	one := newNode(b, d, chain.Config{URLs: []string{newSimRPC(b, d, l).URL}, Transport: m})
	tableAt(b, one, l.extend())
	m.take()
	for b.Loop() { // The time includes that of the simulated provider.
		tableAt(b, one, l.extend())
	}
	used := m.take()
	b.ReportMetric(float64(used.calls)/float64(b.N), "calls/op")
	b.ReportMetric(float64(used.bytes)/float64(b.N), "rpc-bytes/op")
}

// Each kind of change must be found, although the provider has no logs. Only the changed operator is read again.
func TestReaderDownloadsOnlyChangedOperators(t *testing.T) {
	const members, fixedCalls, callsPerRow = 100, 4, 5
	d, l, m := simDeployment(t), crowdedChain(members), new(meter)
	one := newNode(t, d, chain.Config{URLs: []string{newSimRPC(t, d, l).URL}, Transport: m})
	one.TreatAsLarge()
	tableAt(t, one, l.extend())
	changes := [][]operatorAction{nil, {{join, members, 7}}, {{leave, 20, 0}, {join, members + 1, 7}}}
	for kind := range kinds {
		changes = append(changes, []operatorAction{{kind, kind, 12_349}})
	}
	for _, actions := range changes {
		m.take()
		b := l.extend(actions...)
		if got := tableBytes(tableAt(t, one, b)); got != b.bytes() {
			t.Fatalf("after %v: read\n%s\nwant\n%s", actions, got, b.bytes())
		}
		// A reverting operator has its chunk of 48 read in full, once.
		if used := m.take(); used.calls > fixedCalls+3+len(actions)*callsPerRow &&
			(len(actions) == 0 || actions[0].kind != overflowWeight) {
			t.Errorf("after %v: %d calls", actions, used.calls)
		}
	}
}

func TestReaderWorksWithoutSimulatedCreations(t *testing.T) {
	d, l := simDeployment(t), crowdedChain(5)
	capable, limited := newSimRPC(t, d, l), newSimRPC(t, d, l)
	limited.behave(&fault{noCreations: true})
	one := newNode(t, d, chain.Config{URLs: []string{capable.URL, limited.URL}})
	for i := range 3 {
		if b := l.extend(operatorAction{move, i, 9}); tableBytes(tableAt(t, one, b)) != b.bytes() {
			t.Fatalf("table %d is wrong", i)
		}
	}
	for _, s := range one.chain.Endpoints() {
		if !s.Live {
			t.Errorf("a provider was dropped: %s", s.Reason)
		}
	}
}

// A provider that returns the digests of the previous block must not hide a change.
func TestReaderNeedsQuorumToConfirmRows(t *testing.T) {
	d, l := simDeployment(t), crowdedChain(5)
	for providers := 2; providers <= 3; providers++ {
		bad := newSimRPC(t, d, l)
		urls := []string{bad.URL, newSimRPC(t, d, l).URL, newSimRPC(t, d, l).URL}
		one := newNode(t, d, chain.Config{URLs: urls[:providers]})
		tableAt(t, one, l.extend())
		bad.behave(&fault{stale: true})
		b := l.extend(operatorAction{deposit, 1, 7})
		table, err := one.Table(t.Context(), b.ref())
		if (err == nil) != (providers == 3) || err == nil && tableBytes(table) != b.bytes() {
			t.Errorf("%d providers: %v, %v", providers, table, err)
		}
	}
}

// With the real contracts, a large set is read without getMembers, also for a block before the previous table.
func TestReaderFindsMembersInLogsOnEigenLayer(t *testing.T) {
	w, m := newTestChain(t, 100, 300, 200, 50, 70), new(meter)
	one := newNode(t, w.d, chain.Config{URLs: []string{w.HTTP()}, Transport: m})
	one.TreatAsLarge()
	avs, err := bindings.NewEspressoAVS(w.d.EspressoAVS, w.Client())
	must(t, err)
	manager, err := AllocationManager.NewAllocationManager(w.d.AllocationManager, w.Client())
	must(t, err)
	signer, err := w.Signer(1)
	must(t, err)
	read := func(step string) traffic {
		t.Helper()
		table, err := one.Table(t.Context(), w.head())
		must(t, err)
		used := m.take()
		if got, want := tableBytes(table), w.replay(w.head()); got != want || used.lists > 0 {
			t.Fatalf("%s: %d calls to getMembers, and read\n%s\nwant\n%s", step, used.lists, got, want)
		}
		return used
	}
	before := w.head()
	must(t, w.Mine(1))
	read("first table")
	must(t, w.Mine(1))
	used := read("no change")
	gas, err := w.Client().EstimateGas(t.Context(), geth.CallMsg{Data: used.creation})
	if t.Logf("%d gas for 5 operators", gas); err != nil || used.calls != 4 || gas/5*48 > 10_000_000 {
		t.Errorf("an unchanged table takes %d calls and %d gas: %v", used.calls, gas, err)
	}
	w.sent(avs.UpdateSocket(signer, signer.From, strings.Repeat("x", 255)))
	read("new socket")
	w.register(6, 60)
	w.sent(manager.DeregisterFromOperatorSets(signer, AllocationManager.IAllocationManagerTypesDeregisterParams{
		Operator: signer.From, Avs: w.d.EspressoAVS, OperatorSetIds: []uint32{0},
	}))
	read("same size")
	old, err := one.Table(t.Context(), before)
	if err != nil || tableBytes(old) != w.replay(before) || m.take().lists > 0 {
		t.Errorf("older table: %v, %v", old, err)
	}
}
