package doctor_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/doctor"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// fixture is the machine of an operator that is ready to start, with a real Ethereum chain and one other running
// operator.
type fixture struct {
	*avstest.Fixture
	dir      string
	own, api string           // The p2p and API addresses.
	now      func() time.Time // Ethereum's time, which lags behind the real time in tests.
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	own, other, api := free(t), free(t), free(t)
	w := avstest.New(t, avstest.Options{Operators: 2, Sockets: []string{own, other}})
	p := &fixture{Fixture: w, dir: t.TempDir(), own: own, api: api}
	head, err := w.L1.Client().HeaderByNumber(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	off := time.Since(time.Unix(int64(head.Time), 0))
	p.now = func() time.Time { return time.Now().Add(-off) }
	mine := w.Keys[p.operator(1)]
	stranger, err := bls.SecretKeyFromBytes(append(make([]byte, 31), 9))
	if err != nil {
		t.Fatal(err)
	}
	password, err := keystore.NewPassword("a password")
	if err != nil {
		t.Fatal(err)
	}
	for _, err := range []error{
		w.Deployment.Save(p.path("deployment.json")),
		os.WriteFile(p.path("password"), []byte("a password\n"), 0o600),
		os.WriteFile(p.path("other-password"), []byte("another password\n"), 0o600),
		keystore.CreateBLS(p.path("bls.json"), mine, password, keystore.Light),
		keystore.CreateBLS(p.path("stranger.json"), stranger, password, keystore.Light),
		vault.Init(p.path("vault"), mine, w.Start.Domain),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	p.serve(t, 2, other, "other")
	return p
}

// operator returns the address of an account. Account 1 is the operator under test.
func (f *fixture) operator(account int) types.Address {
	return types.Address(f.L1.Account(account).Address)
}

func free(t *testing.T) string {
	t.Helper()
	address, err := p2p.Loopback()
	if err != nil {
		t.Fatal(err)
	}
	return address
}

func (f *fixture) path(name string) string { return filepath.Join(f.dir, name) }

// signer signs without a slashing protection database.
type signer struct {
	key    *bls.SecretKey
	domain types.Domain
}

func (s signer) Sign(m types.Statement) (types.Signature, error) {
	return s.key.Sign(s.domain.Digest(m)), nil
}

// serve runs an operator's p2p network.
func (f *fixture) serve(t *testing.T, account int, socket, dir string) {
	t.Helper()
	if err := os.MkdirAll(f.path(dir), 0o700); err != nil {
		t.Fatal(err)
	}
	identity, err := p2p.LoadIdentity(filepath.Join(f.path(dir), "identity"))
	if err != nil {
		t.Fatal(err)
	}
	operator := f.operator(account)
	members := p2p.NewCommittees(f.Start.Domain, operator)
	members.Admit(f.Start.Table)
	n, err := p2p.New(p2p.Config{Listen: []string{socket}, Identity: identity, Domain: f.Start.Domain,
		Operator: operator, Signer: signer{f.Keys[operator], f.Start.Domain}, Members: members, Now: f.now,
		Log: zerolog.Nop(), Limits: p2p.Limits{Visits: 1000}, Timing: p2p.Timing{ViewTimeout: time.Minute},
		Handler: func(context.Context, types.Address, p2p.Class, []byte) error { return nil }})
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- n.Run(t.Context()) }()
	t.Cleanup(func() { <-ended })
}

// runDoctor runs the doctor with from replaced by to in the configuration, on a simulated machine with ample resources.
// Only the network is really measured. The view timeout is long, so that a busy machine does not cause a warning.
func (f *fixture) runDoctor(t *testing.T, from, to string, change func(*doctor.Machine)) *doctor.Report {
	t.Helper()
	text := fmt.Sprintf(`deployment: deployment.json
l1_rpc: [%s]
data_dir: data
key: {keystore: bls.json, password_file: password, vault: vault}
p2p: {listen: [%q]}
api: {listen: %q}
consensus: {view_timeout: 1m}
`, f.L1.HTTP(), f.own, f.api)
	if !strings.Contains(text, from) {
		t.Fatalf("%q is not in the configuration", from)
	}
	if err := os.WriteFile(f.path("operator.yaml"), []byte(strings.Replace(text, from, to, 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	plenty := func() (uint64, error) { return 1 << 40, nil }
	m := doctor.Machine{Now: f.now, Memory: plenty, OpenFiles: plenty,
		FreeDisk:   func(string) (uint64, error) { return plenty() },
		Sync:       func(string) ([]time.Duration, error) { return []time.Duration{time.Millisecond}, nil },
		Congestion: func() (string, []string, error) { return "bbr", []string{"reno", "bbr"}, nil }}
	if change != nil {
		change(&m)
	}
	return doctor.Run(t.Context(), doctor.Options{Config: f.path("operator.yaml"), Version: "test", Machine: m})
}

// take occupies an address until the test ends.
func take(t *testing.T, address string) {
	t.Helper()
	l, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
}

func TestRunVisitsPeersWithoutAListener(t *testing.T) {
	p := newFixture(t)
	r := p.runDoctor(t, fmt.Sprintf("bls.json, password_file: password, vault: vault}\np2p: {listen: [%q]}", p.own),
		"stranger.json, password_file: password, vault: vault}\np2p: {listen: [], socket: none}", nil)
	grades := map[string]doctor.Grade{}
	for _, f := range r.Findings {
		grades[f.Check] = f.Grade
	}
	if grades["peers"] != doctor.OK || grades["role"] != doctor.Fault || grades["reachable"] != "" {
		t.Errorf("got %v", r.Findings)
	}
}

// Each injected fault must be reported with its remedy, and no other check may report a fault.
func TestRunReportsEachInjectedFaultWithItsRemedy(t *testing.T) {
	p := newFixture(t)
	if r := p.runDoctor(t, "", "", nil); r.Grade != doctor.OK || r.Operator == "" {
		t.Fatalf("a healthy machine: %+v", r)
	}
	provider := func(b rpctest.Behaviour) string { return rpctest.New(t, p.L1.HTTP(), b).URL }
	for name, c := range map[string]struct {
		from, to      string
		machine       func(*doctor.Machine)
		plant         func(*testing.T)
		check, remedy string
	}{
		"a misspelt key": {from: "data_dir", to: "datadir", check: "configuration", remedy: "example"},
		"a clock that is off": {machine: func(m *doctor.Machine) {
			m.Now = func() time.Time { return p.now().Add(-5 * time.Minute) }
		}, check: "clock", remedy: "chrony"},
		"a slow disk": {machine: func(m *doctor.Machine) {
			m.Sync = func(string) ([]time.Duration, error) { return []time.Duration{time.Second}, nil }
		}, check: "disk speed", remedy: "SSD"},
		"a full disk": {machine: func(m *doctor.Machine) {
			m.FreeDisk = func(string) (uint64, error) { return 1 << 20, nil }
		}, check: "disk space", remedy: "free up space"},
		"little memory": {machine: func(m *doctor.Machine) {
			m.Memory = func() (uint64, error) { return 1 << 27, nil }
		}, check: "memory", remedy: "mempool_bytes"},
		"few open files": {machine: func(m *doctor.Machine) {
			m.OpenFiles = func() (uint64, error) { return 256, nil }
		}, check: "open files", remedy: "LimitNOFILE"},
		"an endpoint that is gone": {from: p.L1.HTTP(), to: "http://" + free(t), check: "ethereum", remedy: "l1_rpc"},
		"an endpoint that forgets": {from: p.L1.HTTP(), to: provider(rpctest.Behaviour{StateKept: 3, Finality: 8}),
			check: "ethereum", remedy: "history"},
		"another password": {from: "password_file: password", to: "password_file: other-password", check: "key",
			remedy: "belong together"},
		"another key's record":     {from: "bls.json", to: "stranger.json", check: "record", remedy: "key.vault"},
		"a port that is taken":     {plant: func(t *testing.T) { take(t, p.own) }, check: "port", remedy: "p2p.listen"},
		"another API there":        {plant: func(t *testing.T) { take(t, p.api) }, check: "node", remedy: "api.listen"},
		"a socket that leads away": {from: p.own, to: free(t), check: "reachable", remedy: "firewall"},
	} {
		t.Run(name, func(t *testing.T) {
			if c.plant != nil {
				c.plant(t)
			}
			onlyFault(t, p.runDoctor(t, c.from, c.to, c.machine), c.check, c.remedy)
		})
	}
	p.announce(t, fmt.Sprint("v8.0.0+protocol.", uint8(types.ProtocolLatest)))
	if r := p.runDoctor(t, "", "", nil); r.Grade != doctor.OK {
		t.Errorf("with the newest protocol that this network may run: %+v", r)
	}
	p.announce(t, "v9.0.0+protocol.9")
	onlyFault(t, p.runDoctor(t, "", "", nil), "release", "install v9.0.0")
}

func TestRunProbesTheConfiguredSocketBeforeTheRegistration(t *testing.T) {
	p := newFixture(t)
	_, port, _ := net.SplitHostPort(p.own)
	for socket, want := range map[string]doctor.Grade{
		p.own:               doctor.OK,
		"localhost:" + port: doctor.OK,
		free(t):             doctor.Fault,
		"127.0.0:" + port:   doctor.Fault,
		"127.0.0.2:" + port: doctor.Unknown, // The peer does not dial an address that the doctor does not connect from.
	} {
		r := p.runDoctor(t, "bls.json, password_file: password, vault: vault}\np2p: {",
			fmt.Sprintf("stranger.json, password_file: password}\np2p: {socket: %q, ", socket), nil)
		if !slices.ContainsFunc(r.Findings, func(f doctor.Finding) bool {
			return f.Check == "reachable" && f.Grade == want && strings.Contains(f.String(), socket)
		}) {
			t.Errorf("%s: want %s, got %v", socket, want, r.Findings)
		}
	}
}

// onlyFault fails the test unless the report has a fault with the given remedy, and no fault in any other check.
func onlyFault(t *testing.T, r *doctor.Report, check, remedy string) {
	t.Helper()
	for _, f := range r.Findings {
		if f.Grade == doctor.Fault && (f.Check != check || !strings.Contains(f.Cure, remedy)) {
			t.Errorf("nobody planted this: %s", f)
		}
	}
	if r.Grade != doctor.Fault {
		t.Errorf("the doctor does not find it: %+v", r.Findings)
	}
}

// announce has the AVS admin announce a release, and finalizes the announcement.
func (f *fixture) announce(t *testing.T, version string) {
	t.Helper()
	steward, err := f.L1.Signer(0)
	if err != nil {
		t.Fatal(err)
	}
	avs, err := bindings.NewEspressoAVSTransactor(f.Deployment.EspressoAVS, f.L1.Client())
	if err != nil {
		t.Fatal(err)
	}
	deadline := uint64(f.now().Add(time.Hour).Unix())
	if _, err := avs.AnnounceRelease(steward, version, [32]byte{1}, deadline, "https://example.org"); err != nil {
		t.Fatal(err)
	}
	f.Mine(t, int(f.L1.Finality())+1)
}

// An unregistered operator gets warnings with the next steps, but no fault.
func TestRunWorksBeforeRegistration(t *testing.T) {
	p := newFixture(t)
	r := p.runDoctor(t, "keystore: bls.json, password_file: password, vault: vault",
		"keystore: stranger.json, password_file: password, vault: new", nil)
	var next []string
	for _, f := range r.Findings {
		if f.Grade == doctor.Warning {
			next = append(next, f.Check+": "+f.Cure)
		}
	}
	if text := strings.Join(next, "; "); r.Grade != doctor.Warning || len(next) != 2 ||
		!strings.Contains(text, "operator register") || !strings.Contains(text, "keys new") {
		t.Errorf("%+v", r)
	}
}

// The doctor queries a running node, and does not open its key, slashing protection database or port.
func TestRunLeavesARunningNodeAlone(t *testing.T) {
	p := newFixture(t)
	p.serve(t, 1, p.own, "data")
	status := schema.Status{ChainID: p.Deployment.ChainID, AVS: types.Address(p.Deployment.EspressoAVS),
		Operator: p.operator(1), Upgrade: schema.Upgrade{Speaks: types.ProtocolLatest}}
	l, err := net.Listen("tcp", p.api)
	if err != nil {
		t.Fatal(err)
	}
	api := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer := map[string]any{"/v0/status": status, "/healthz": schema.Checks{}}
		if err := json.NewEncoder(w).Encode(answer[r.URL.Path]); err != nil {
			t.Error(err)
		}
	}))
	api.Listener = l
	api.Start()
	t.Cleanup(api.Close)
	r := p.runDoctor(t, "{keystore: bls.json, password_file: password, vault: vault}",
		"{keystore: none, password_file: none, vault: none}", nil)
	if r.Grade != doctor.OK || !r.Running || r.Operator != p.L1.Account(1).Address.Hex() {
		t.Errorf("%+v", r)
	}
}

func TestRunWarnsOfAViewTimeoutThatDiffersFromTheNetwork(t *testing.T) {
	r := newFixture(t).runDoctor(t, "view_timeout: 1m", "view_timeout: 2m", nil)
	if r.Grade != doctor.Warning || !strings.Contains(fmt.Sprint(r.Findings), "set consensus.view_timeout to 1m0s") {
		t.Errorf("%+v", r)
	}
}

// The disk of data_dir stalls, while that of the vault works.
func TestRunFinishesAndNamesADiskWhoseSyncNeverReturns(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	p := newFixture(t)
	if err := os.Mkdir(p.path("data"), 0o700); err != nil {
		t.Fatal(err)
	}
	onlyFault(t, p.runDoctor(t, "", "", func(m *doctor.Machine) {
		m.Sync = func(dir string) ([]time.Duration, error) {
			if dir == p.path("data") {
				<-t.Context().Done()
			}
			return []time.Duration{time.Millisecond}, nil
		}
	}), "disk speed", "the disk of "+p.path("data")+" has stalled")
}
