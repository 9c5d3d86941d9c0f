package launchtest

import (
	"fmt"
	"io"
	"math/big"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// The sections of docs/operators/containers.md that only one kind of machine follows.
const (
	withCompose = "Docker Compose"
	withHelm    = "Kubernetes"
)

// A network whose whole stake runs in containers must start from genesis. The two operators have equal stake, so no
// block is decided unless both vote.
func TestContainersGuide(t *testing.T) {
	if os.Getenv("CONTAINERS_TEST") == "" {
		t.Skip("needs its own namespaces: run `make containers-test`")
	}
	if os.Getpid() != 1 {
		t.Fatal("the test changes the network and the mounts: run `make containers-test`")
	}
	s := newSite(t)
	compose, helm := s.machine(1, withCompose), s.machine(2, withHelm)
	machines := []*machine{compose, helm}
	for _, m := range machines {
		m.follow("1. Create the key", m.kind, "3. Register")
	}
	owner, err := s.L1.Signer(0)
	must(t, err)
	must(t, deploy.Genesis(t.Context(), s.L1.Client(), owner, s.Deployment, 0))
	for _, m := range machines {
		m.awaitVotes()
		m.follow("Check with Docker Compose", "Check on Kubernetes")
		m.expect("containertest", "ports [8770 9470]")
		m.expect(m.exec+"operator doctor", "… 0 faults, …")
		if body := m.get("/eigen/node/services"); !strings.HasPrefix(body, `{"services":[`) {
			t.Errorf("%s: /eigen/node/services returns %s", m.kind, body)
		}
	}

	// A restart keeps the vault, even if the step that created it runs again.
	const kept = "vault … already exists, and was not changed. …"
	initVault, install := compose.command("init-vault"), helm.command("helm install")
	compose.expect("docker compose stop\n"+initVault+"docker compose up -d", kept)
	helm.expect(strings.Replace(strings.TrimSpace(install), "install", "upgrade", 1)+
		" --set config.api.namespace_names.901=Mine\n"+helm.command("kubectl logs"), kept)
	for _, m := range machines {
		m.awaitVotes()
	}
	if totals := helm.get("/v0/explorer/totals"); !strings.Contains(totals, `{"id":901,"name":"Mine"}`) {
		t.Errorf("the chart did not set the name of a namespace: %s", totals)
	}

	// An emptied volume gets no new vault, and the node then starts without signing.
	const rejected = "…no slashing protection database was created, because the key may have signed…"
	compose.expect("docker compose stop", "")
	helm.expect("helm uninstall espresso-operator\nkubectl delete pvc state-espresso-operator-0\n"+install+
		"if "+helm.command("kubectl wait")+"then false; fi\n"+helm.command("kubectl logs"), rejected)
	compose.expect("docker compose down --volumes\nif "+initVault+"then false; fi\ndocker compose up -d", rejected)
	helm.expect(strings.TrimSpace(install)+" --set keys.initVault=false", "")
	for _, m := range machines {
		m.await("/healthz", regexp.MustCompile("the safety record is lost"))
		m.expect(m.exec+"keys protect show --vault /var/lib/espresso/operator/vault", "observing…")
	}
}

// siteAddress is the address of the bridge in the test's own network namespace. The machines have the next ones.
const siteAddress = "10.0.0.1"

// site is the sample deployment, with a bridge that connects the machines to each other and to Ethereum.
type site struct {
	*chaintest.Network
	t     *testing.T
	guide []step
	env   []string
}

func newSite(t *testing.T) *site {
	for _, name := range []string{"helm", "kubectl", "docker-compose", "ip", "nsenter", "setpriv"} {
		testsize.Tool(t, name)
	}
	s := &site{t: t, guide: readGuide(t, "operators/containers.md")}
	s.host(`mkdir -p /run/netns; mount -t tmpfs tmpfs /run/netns; ip link set lo up
		ip link add site type bridge; ip address add %s/24 dev site; ip link set site up`, siteAddress)
	s.Network = chaintest.Deploy(t, chaintest.Options{})
	s.followWallClock()
	bin := buildBinary(t)
	s.host(`go build -o %[1]q ../containertest; cd %[1]q
		for name in docker helm kubectl; do ln -s containertest $name; done`, bin)
	deployment := filepath.Join(t.TempDir(), "deployment.json")
	must(t, s.Deployment.Save(deployment))
	s.env = []string{"PATH=" + bin + ":" + os.Getenv("PATH"), "CONTAINERS_PATH=" + os.Getenv("PATH"),
		"CONTAINERS_IMAGES=" + t.TempDir(), "XDG_STATE_HOME=", "DEPLOYMENT=" + deployment, "RPC=" + s.publishL1(),
		"STRATEGY=" + s.Tokens[0].Strategy.Hex()}
	for _, name := range []string{"GOROOT", "GOCACHE", "GOMODCACHE"} {
		s.env = append(s.env, name+"="+s.host("go env %s", name))
	}
	return s
}

// host runs shell commands outside the machines.
func (s *site) host(format string, args ...any) string {
	s.t.Helper()
	out, err := exec.CommandContext(s.t.Context(), "sh", "-ec", fmt.Sprintf(format, args...)).CombinedOutput()
	if err != nil {
		s.t.Fatalf("%s: %v\n%s", format, err, out)
	}
	return strings.TrimSpace(string(out))
}

// followWallClock mines a block with the current time every second.
func (s *site) followWallClock() {
	var miner sync.WaitGroup
	miner.Go(func() {
		for ctx := s.t.Context(); ctx.Err() == nil; time.Sleep(time.Second) {
			head, err := s.L1.Client().HeaderByNumber(ctx, nil)
			if err == nil && int64(head.Time) < time.Now().Unix() {
				err = s.L1.Skip(time.Since(time.Unix(int64(head.Time), 0)))
			}
			if err != nil && ctx.Err() == nil {
				s.t.Errorf("mine a block: %v", err)
			}
		}
	})
	s.t.Cleanup(miner.Wait)
}

// publishL1 serves Ethereum on the bridge, and returns the URL.
func (s *site) publishL1() string {
	target, err := url.Parse(s.L1.HTTP())
	must(s.t, err)
	listener, err := net.Listen("tcp", siteAddress+":8545")
	must(s.t, err)
	server := &http.Server{Handler: httputil.NewSingleHostReverseProxy(target)}
	go server.Serve(listener)
	s.t.Cleanup(func() { server.Close() })
	return "http://" + listener.Addr().String()
}

// machine is an operator's server, with a checkout and a funded Ethereum account.
type machine struct {
	*site
	kind    string
	address string
	sh      *shell
	exec    string // runs the binary in the node's container
}

func (s *site) machine(n int, kind string) *machine {
	t, account := s.t, s.L1.Account(n)
	m := &machine{site: s, kind: kind, address: fmt.Sprint("10.0.0.", 1+n)}
	s.host(`n=machine%d; ip netns add $n; ip link add $n type veth peer name eth0 netns $n
		ip link set $n master site up; ip -n $n address add %s/24 dev eth0
		ip -n $n link set eth0 up; ip -n $n link set lo up`, n, m.address)
	checkout, home, state := t.TempDir(), t.TempDir(), t.TempDir()
	s.host("cd ../../..; git ls-files -z --cached --others --exclude-standard | xargs -0 cp --parents -t %q", checkout)

	file := filepath.Join(home, "operator.password")
	must(t, os.WriteFile(file, []byte("only for this test\n"), 0o600))
	password, err := keystore.ReadPasswordFile(file)
	must(t, err)
	must(t, keystore.CreateECDSA(filepath.Join(home, "operator.json"), account.Key, password, keystore.Light))
	signer, err := s.L1.Signer(n)
	must(t, err)
	token, err := bindings.NewDevTokenTransactor(s.Tokens[0].Token, s.L1.Client())
	must(t, err)
	tx, err := token.Mint(signer, account.Address, new(big.Int).Mul(big.NewInt(40), big.NewInt(1e18)))
	must(t, err)
	devl1test.Mined(t, s.L1, tx)

	m.sh = startShell(t, checkout, append(slices.Clone(s.env), "HOME="+home, "CONTAINERS_STATE="+state,
		fmt.Sprint("CONTAINERS_NETNS=/run/netns/machine", n), "OPERATOR="+account.Address.Hex(),
		"SOCKET="+m.address+":9470"))
	t.Cleanup(func() { showLogs(t, state) })
	m.exec = strings.TrimSuffix(m.command("/usr/bin/espresso health"), "health\n")
	return m
}

// steps returns the guide's steps without those for the other kind of machine.
func (m *machine) steps() []step {
	other := map[string]string{withCompose: withHelm, withHelm: withCompose}[m.kind]
	return slices.DeleteFunc(slices.Clone(m.guide), func(s step) bool { return strings.HasSuffix(s.heading, other) })
}

// follow runs the machine's steps under the given headings.
func (m *machine) follow(headings ...string) {
	m.t.Helper()
	steps := slices.DeleteFunc(m.steps(), func(s step) bool { return !slices.Contains(headings, s.heading) })
	if len(steps) == 0 {
		m.t.Fatalf("the guide has no steps under %q", headings)
	}
	runSteps(m.t, m.sh, steps, nil)
}

// command returns the machine's first command in the guide that contains the text.
func (m *machine) command(text string) string {
	m.t.Helper()
	for _, s := range m.steps() {
		for line := range strings.Lines(strings.ReplaceAll(s.commands, "\\\n", "")) {
			if strings.Contains(line, text) {
				return line
			}
		}
	}
	m.t.Fatalf("the guide has no command with %q", text)
	return ""
}

// expect runs commands, which must succeed and print the given lines.
func (m *machine) expect(commands, output string) {
	m.t.Helper()
	runSteps(m.t, m.sh, []step{{heading: m.kind, commands: commands, output: output}}, nil)
}

// get returns the body of the node's response, or the error.
func (m *machine) get(path string) string {
	response, err := http.Get("http://" + m.address + ":8770" + path)
	if err != nil {
		return err.Error()
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return err.Error()
	}
	return string(body)
}

func (m *machine) await(path string, want *regexp.Regexp) {
	m.t.Helper()
	for end := time.Now().Add(stepLimit / 3); !want.MatchString(m.get(path)); time.Sleep(500 * time.Millisecond) {
		if time.Now().After(end) {
			m.t.Fatalf("%s: %s does not match %s. The health is %s", m.kind, path, want, m.get("/healthz"))
		}
	}
}

// awaitVotes waits until the node has voted since its start, has had a proposal decided, and is healthy.
func (m *machine) awaitVotes() {
	m.t.Helper()
	m.await("/metrics", regexp.MustCompile(`(?m)^consensus_votes_total [1-9]`))
	m.await("/metrics", regexp.MustCompile(`(?m)^consensus_proposals_decided_total [1-9]`))
	m.await("/healthz", regexp.MustCompile(`"status":"ok"`))
}
