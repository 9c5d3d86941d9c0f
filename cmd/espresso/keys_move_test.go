package main

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/internal/app/doctor"
	"github.com/espresso-avs/espresso/internal/app/onboard"
	"github.com/espresso-avs/espresso/internal/health/incident"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// movingNode is a node whose machine has its file system in root. A move replaces that directory, so absolute paths are
// the same on both machines.
type movingNode struct {
	t           *testing.T
	d           *runningDevnet
	root        string
	layout      onboard.Layout
	api, socket string
	flags       []string // More flags for `operator run`.
}

func (m *movingNode) check(err error) {
	if m.t.Helper(); err != nil {
		m.t.Fatal(err)
	}
}

// init sets up a node with a new key, as `operator init` does, but with cheap encryption.
func (m *movingNode) init() {
	m.t.Helper()
	_, err := onboard.Init(m.t.Context(), onboard.Options{Layout: m.layout, L1RPC: []string{m.d.rpc()},
		Deployment: filepath.Join(m.d.dir, "deployment.json"), Socket: m.socket, APIListen: m.api,
		Account: operator.Account{Keystore: filepath.Join(m.d.dir, "keys/operator.json"),
			PasswordFile: filepath.Join(m.d.dir, "keys/operator.password")},
		Cost: keystore.Light, Warn: func(string) {}})
	m.check(err)
}

// try runs a line in a shell, in the directory of the configuration. ssh runs its command on this machine.
func (m *movingNode) try(line string) (string, error) {
	line = strings.NewReplacer("/etc/", m.root+"/etc/", "/var/", m.root+"/var/", "-C /", "-C "+m.root).Replace(line)
	cmd := exec.CommandContext(m.d.context(), "bash", "-ec", `espresso() { "$PROGRAM" "$@"; }
		ssh() { cd "$ROOT" && sh -c "$2"; }
		`+line)
	cmd.Dir, cmd.Env = m.layout.Dir, append(os.Environ(), "PROGRAM="+os.Args[0], "ROOT="+m.root, "HOME="+m.root)
	out, err := cmd.CombinedOutput()
	m.t.Logf("%s\n%s", line, out)
	return string(out), err
}

func (m *movingNode) enter(line, want string) string {
	m.t.Helper()
	out, err := m.try(line)
	if err != nil || !strings.Contains(out, want) {
		m.t.Fatalf("%s: error %v, want the output %q", line, err, want)
	}
	return out
}

// command returns the node's process. Like systemd, it provides the files in the directory keys as credentials.
func (m *movingNode) command() (*exec.Cmd, *bytes.Buffer) {
	text, err := os.ReadFile(m.layout.Config())
	m.check(err)
	config := filepath.Join(m.layout.Dir, "service.yaml")
	m.check(os.WriteFile(config, bytes.ReplaceAll(text, []byte(doctor.CredentialsDir), []byte("keys")), 0o600))
	node, log := exec.CommandContext(m.d.context(), os.Args[0], "operator", "run", "--config", config), &bytes.Buffer{}
	node.Args, node.Stderr = append(node.Args, m.flags...), log
	return node, log
}

// runUntil runs the node until a condition holds, and then stops it.
func (m *movingNode) runUntil(what string, holds func() bool) {
	m.t.Helper()
	node, log := m.command()
	m.check(node.Start())
	ended := make(chan error, 1)
	go func() { ended <- node.Wait() }()
	m.d.until(what, 200*time.Millisecond, func() bool { return len(ended) > 0 || holds() })
	if err := errors.Join(node.Process.Signal(os.Interrupt), <-ended); err != nil {
		m.t.Fatalf("the node ended before %s: %v\n%s", what, err, log)
	}
}

// isVoting reports whether the health check passes, which requires a vote since the start.
func (m *movingNode) isVoting() bool {
	health, _ := doctor.NodeHealth(m.t.Context(), m.api)
	return health.Status == "ok"
}

// joinAfterStart starts the node before it registers on the running chain, as the guide for containers does.
func (m *movingNode) joinAfterStart() {
	m.t.Helper()
	m.checkExits("is not registered")
	m.flags = []string{"--stay"}
	registered := false
	m.runUntil("the first vote", func() bool {
		health, _ := doctor.NodeHealth(m.t.Context(), m.api)
		if text := fmt.Sprint(health); !registered && strings.Contains(text, "membership") &&
			strings.Contains(text, "not registered yet") {
			m.enter("espresso operator register --deposit 32 --broadcast", "")
			registered = true
		}
		return health.Status == "ok"
	})
	m.flags = nil
}

// checkExits runs the node until it exits, which must be with code 1 and the given message.
func (m *movingNode) checkExits(want string) {
	m.t.Helper()
	node, log := m.command()
	if _ = node.Run(); node.ProcessState.ExitCode() != exitRejected || !strings.Contains(log.String(), want) {
		m.t.Fatalf("got %v, want code 1 and %q:\n%s", node.ProcessState, want, log)
	}
}

// files returns the hash of each file on the machine.
func (m *movingNode) files() map[string]types.Hash {
	hashes := map[string]types.Hash{}
	m.check(filepath.WalkDir(m.root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		hashes[path] = types.Keccak(content)
		return err
	}))
	return hashes
}

// move runs the commands under a heading of the guide. The user has already run init on the new machine, which has
// created the directory taken. runUntil stands in for the lines that start and stop the node.
func (m *movingNode) move(heading, taken string) {
	m.t.Helper()
	steps := slices.DeleteFunc(moveCommands(m.t, heading), func(step string) bool {
		return step == "espresso operator run" || strings.HasPrefix(step, "systemctl enable")
	})
	if len(steps) != 3 {
		m.t.Fatalf("want an export, a copy and an import, and a separate step that starts the node: %q", steps)
	}
	out := m.enter(strings.TrimPrefix(steps[0], "systemctl disable --now espresso-operator &&"), "retired at")
	for _, dir := range []string{m.layout.Dir, taken} {
		if !strings.Contains(out, "copy     "+dir+"\n") {
			m.t.Errorf("the export does not list %s", dir)
		}
	}
	m.checkExits("retired")
	want, archive := m.files(), filepath.Join(m.t.TempDir(), "stream")
	send, receive, _ := strings.Cut(steps[1], " | ")
	receive = "{ " + receive + "\n}"
	if out, err := m.try("tar() { false; }; ssh() { true; }\n" + steps[1]); err == nil || out != "" {
		m.t.Error("the copy hides an error of tar")
	}
	m.enter(send+" > "+archive, "")

	m.check(os.RemoveAll(m.root))
	m.init()
	if out, err := m.try(receive + " < " + archive); err == nil || !strings.Contains(out, "File exists") {
		m.t.Fatal("the copy mixed the files of two nodes")
	}
	m.check(os.Rename(taken, taken+".unused"))
	m.enterFromRoot(receive + " < " + archive)
	got := m.files()
	maps.DeleteFunc(want, func(path string, hash types.Hash) bool { return got[path] == hash })
	if len(want) > 0 {
		m.t.Fatalf("the move lost %v", want)
	}
	m.checkExits("retired")
	if strings.Contains(m.enter(steps[2], "after   armed above"), "Warning") {
		m.t.Error("the import printed a warning")
	}
	m.runUntil("a vote on the new machine", m.isVoting)
}

func (m *movingNode) enterFromRoot(line string) {
	m.t.Helper()
	outside := *m
	outside.layout.Dir = m.root
	outside.enter(line, "")
}

// moveCommands returns the commands of each numbered step under a heading of docs/operators/keys.md.
func moveCommands(t *testing.T, heading string) (commands []string) {
	t.Helper()
	raw, err := os.ReadFile("../../docs/operators/keys.md")
	if err != nil {
		t.Fatal(err)
	}
	_, text, _ := strings.Cut(strings.ReplaceAll(string(raw), "\\\n", ""), heading+"\n")
	text, _, _ = strings.Cut(text, "\n#")
	for _, block := range regexp.MustCompile(`(?m)(^ {7}\S.*\n)+`).FindAllString(text, -1) {
		commands = append(commands, strings.TrimSpace(block))
	}
	return commands
}

// useSystemdLayout puts the node's files where `operator init --systemd` would have created them.
func (m *movingNode) useSystemdLayout() {
	own, state := m.layout.Dir, filepath.Join(m.root, "var/lib/espresso/operator")
	m.layout = onboard.Layout{Dir: filepath.Join(m.root, "etc/espresso"),
		Service: &onboard.Service{State: state, UID: os.Getuid(), GID: os.Getgid()}}
	m.init()
	for name, dir := range map[string]string{"keys": m.layout.Dir, "vault": state, "data": state, "evidence": state} {
		m.check(os.RemoveAll(filepath.Join(dir, name)))
		m.check(os.Rename(filepath.Join(own, name), filepath.Join(dir, name)))
	}
	m.check(errors.Join(os.RemoveAll(own), os.RemoveAll(own+".unused")))
}

// A node joins a running chain, and moves in both layouts. In between, its key is slashed while it is offline. The
// acknowledgement must survive the second move.
func TestNodeMovesAndIsStoppedByASlashAsTheGuideDescribes(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	d := startDevnet(t, func(c *devnet.Config) {
		joinable(c)
		c.SampleSets, c.Interval = false, 250*time.Millisecond
	})
	root := absolutePath(t.TempDir())
	m := &movingNode{t: t, d: d, root: root, layout: onboard.Layout{Dir: filepath.Join(root, "espresso")},
		api: freeAddress(t), socket: freeAddress(t)}
	m.init()
	m.joinAfterStart()
	m.move("### Move a node in its own directory", m.layout.Dir)

	m.useSystemdLayout()
	m.enter("espresso devnet sign-twice --deployment deployment.json --bls-keystore keys/bls.json "+
		"--bls-password-file keys/bls.password --rpc "+d.rpc()+" --url "+d.api(), "slashed")
	m.checkExits("signing has stopped")
	m.checkExits("espresso operator acknowledge")
	if out, err := m.try("espresso operator doctor"); err == nil || !strings.Contains(out, "signing has stopped") {
		t.Error("the doctor does not report the stop")
	}
	cfg, err := onboard.ReadConfig(m.layout.Config())
	m.check(err)
	slashedBy, err := latestBlock(t.Context(), cfg)
	m.check(err)
	if _, stopped := doctor.StoppedByEvidence(cfg); !stopped || doctor.SlashAcknowledged(cfg, slashedBy) {
		t.Error("the stop is not reported")
	}
	m.enter(moveCommands(t, "## Evidence against your key")[0], "start the node")
	if _, stopped := doctor.StoppedByEvidence(cfg); stopped || !doctor.SlashAcknowledged(cfg, slashedBy) {
		t.Error("the stop is still reported")
	}
	m.runUntil("a vote, and the node's own check of the slash", func() bool {
		stop, err := incident.Of(cfg.EvidenceFile, cfg.DataDir).Stop()
		return err == nil && stop.Cleared > 0 && m.isVoting()
	})
	m.move("### Move a node that systemd runs", m.layout.Service.State)
}

// configuredShell is like deployedShell, with an operator.yaml that names the key.
func configuredShell(t *testing.T) *shell {
	s, _ := deployedShell(t)
	s.write("operator.yaml", "deployment: deployment.json\nl1_rpc: [http://127.0.0.1:1]\ndata_dir: data\n"+
		"key: {keystore: bls.json, password_file: password, vault: vault}\n")
	return s
}

func TestImportRejectsAnIncompleteMoveBeforeItWrites(t *testing.T) {
	s := configuredShell(t)
	check := (&movingNode{t: t}).check
	const protect = "keys protect %s --config @operator.yaml "
	exports := fmt.Sprintf(protect, "export") + "--out @p.json"
	imports := fmt.Sprintf(protect, "import") + "--from @p.json --write --nothing-signed-since"
	files := []string{"data/blobs/1/a", "data/vouchers/a", "data/reservations.json", "data/evidence.acknowledged"}
	for _, name := range files {
		check(os.MkdirAll(filepath.Dir(s.path(name)), 0o700))
		s.write(name, "content")
	}
	s.must(exports)
	s.refused(imports, "this database was not retired")
	check(os.Rename(s.path("p.json"), s.path("backup.json")))

	s.must(exports + " --retire")
	for _, name := range files {
		s.write(name, "cont")
		s.refused(imports, name)
		check(os.Remove(s.path(name)))
		s.refused(imports, name)
		s.write(name, "content")
	}
	check(os.Rename(s.path("p.json.files"), s.path("list")))
	s.refused(imports, "data/identity")
	s.says("keys protect show --vault @vault", "retired")
	check(os.Rename(s.path("list"), s.path("p.json.files")))
	s.says(imports, "after   armed above")

	// The disk is lost. That only counts as an incomplete move if there is a list of files.
	check(errors.Join(os.RemoveAll(s.path("vault")), os.RemoveAll(s.path("data"))))
	s.refused(imports, "has not been copied")
	s.says(strings.Replace(imports, "p.json", "backup.json", 1), "after   armed above")
}

func TestProtectOnlyWarnsAboutAnIncompleteMoveIfFlagsNameAllPaths(t *testing.T) {
	s := configuredShell(t)
	m := newUserMachine(t, s.dir, "")
	const imports = "espresso keys protect import --from p.json"
	m.enter("espresso keys protect show", "armed above epoch/era/view 0/0/5")
	m.enter("espresso keys protect export --out p.json", "still signs")
	m.enter(imports+" --vault vault --keystore bls.json --deployment deployment.json --write",
		"this database was not retired", "the node's data has not been copied")
	m.enter(imports+" --vault elsewhere --keystore bls.json --deployment deployment.json",
		"the node does not read elsewhere, because its key.vault is")

	// The user ran init on the new machine, and then copied only the keystore.
	s.must("keys new --kind bls --keystore @unused.json --password-file @password --deployment @deployment.json " +
		"--vault @fresh")
	out, err := m.command(imports + " --vault fresh").CombinedOutput()
	if err == nil || !strings.Contains(string(out), "mv fresh fresh.unused") {
		t.Errorf("for the database of an unused key: %v\n%s", err, out)
	}
}
