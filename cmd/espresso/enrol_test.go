package main

import (
	"bytes"
	"context"
	"encoding/json"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/core/types"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// shell runs commands as a user would, in a temporary directory, and captures their output.
type shell struct {
	t   *testing.T
	dir string
}

func newShell(t *testing.T) *shell {
	t.Helper()
	s := &shell{t, t.TempDir()}
	s.write("password", "correct horse\n")
	return s
}

func (s *shell) path(name string) string { return filepath.Join(s.dir, name) }

func (s *shell) write(name, content string) {
	s.t.Helper()
	if err := os.WriteFile(s.path(name), []byte(content), 0o600); err != nil {
		s.t.Fatal(err)
	}
}

func (s *shell) read(name string) string {
	s.t.Helper()
	content, err := os.ReadFile(s.path(name))
	if err != nil {
		s.t.Fatal(err)
	}
	return string(content)
}

// run runs a command line, after replacing each @name with a path in the shell's directory.
func (s *shell) run(line string) (stdout, stderr string, err error) {
	s.t.Helper()
	var out, errs bytes.Buffer
	app := &cli.App{
		Name: "espresso", Writer: &out, ErrWriter: &errs, ExitErrHandler: func(*cli.Context, error) {},
		Commands: []*cli.Command{keysCommandAt(keystore.Light), deployCommand(), stewardCommand(), clientCommand(),
			timelockCommand(), delegatorCommand(), marketCommand(), fundCommand(),
			{Name: "operator", Subcommands: append(registerCommands(), approveResumeCommand())}},
	}
	args := []string{"espresso"}
	for _, word := range strings.Fields(line) {
		if name, ok := strings.CutPrefix(word, "@"); ok {
			word = s.path(name)
		}
		args = append(args, word)
	}
	err = devl1test.Within(s.t.Context(), devl1test.Limit, func(ctx context.Context) error {
		return app.RunContext(ctx, args)
	})
	return out.String(), errs.String(), err
}

func (s *shell) must(line string) string {
	s.t.Helper()
	out, errs, err := s.run(line)
	if err != nil {
		s.t.Fatalf("%s: %v\n%s", line, err, errs)
	}
	return out
}

// prints runs a command and checks that its output contains every string in want.
func (s *shell) prints(line string, want ...string) {
	s.t.Helper()
	out := s.must(line)
	for _, part := range want {
		if !strings.Contains(out, part) {
			s.t.Fatalf("%s lacks %q:\n%s", line, part, out)
		}
	}
}

func (s *shell) refused(line, want string) {
	s.t.Helper()
	out, _, err := s.run(line)
	if err == nil || !strings.Contains(err.Error(), want) {
		s.t.Fatalf("%s: got %v, want %q\n%s", line, err, want, out)
	}
}

func decode[T any](t *testing.T, text string) (v T) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &v); err != nil {
		t.Fatalf("%v in %s", err, text)
	}
	return v
}

// chainFor starts Ethereum with EigenLayer and the AVS contracts, funds the keystore's account with ETH and tokens, and
// writes the deployment file.
func (s *shell) chainFor(account string) *devl1.L1 {
	s.t.Helper()
	return s.chainWith(account, deploy.DevConfig{})
}

func (s *shell) chainWith(account string, cfg deploy.DevConfig) *devl1.L1 {
	s.t.Helper()
	l1, d := timedDevChain(s.t, cfg, 0)
	owner := signerOf(s.t, l1, 0)
	if err := d.Save(s.path("deployment.json")); err != nil {
		s.t.Fatal(err)
	}
	key, err := keystore.LoadECDSA(s.path(account), mustPassword(s.t))
	if err != nil {
		s.t.Fatal(err)
	}
	token, err := bindings.NewDevToken(d.Token, l1.Client())
	if err != nil {
		s.t.Fatal(err)
	}
	to := enroll.FromKey(key).Address
	minted, err := token.Mint(owner, to, new(big.Int).Mul(big.NewInt(50), big.NewInt(1e18)))
	if err != nil {
		s.t.Fatal(err)
	}
	tx, err := owner.Signer(owner.From, types.NewTx(&types.LegacyTx{Nonce: minted.Nonce() + 1, To: &to,
		Value: big.NewInt(1e18), Gas: 21_000, GasPrice: big.NewInt(100e9)}))
	if err != nil {
		s.t.Fatal(err)
	}
	if err := l1.Client().SendTransaction(s.t.Context(), tx); err != nil {
		s.t.Fatal(err)
	}
	if err := l1.Mine(0); err != nil {
		s.t.Fatal(err)
	}
	return l1
}

func mustPassword(t *testing.T) keystore.Password {
	t.Helper()
	p, err := keystore.NewPassword("correct horse")
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// The test generates keys, does a dry run, registers, checks the status, repeats the registration and deregisters.
func TestOperatorCommandsRegisterAndDeregister(t *testing.T) {
	s := newShell(t)
	s.must("keys new --kind ecdsa --keystore @eth.json --password-file @password")
	l1 := s.chainFor("eth.json")
	made := decode[madeKey](t,
		s.must("keys new --kind bls --keystore @bls.json --password-file @password --deployment @deployment.json "+
			"--vault @vault --json"))
	if made.Vault != s.path("vault") || len(made.Public) != 2+2*192 {
		t.Fatalf("made %+v", made)
	}

	on := " --rpc " + l1.HTTP() +
		" --deployment @deployment.json --ecdsa-keystore @eth.json --ecdsa-password-file @password"
	join := "operator register" + on +
		" --bls-keystore @bls.json --bls-password-file @password --socket /ip4/127.0.0.1/tcp/9470 --deposit 32.5 " +
		"--magnitude 0.5"
	s.prints(join, "deposit 32.5 STAKE", "allocate 50.00 %", "(simulated)", "Nothing was sent")
	dry := decode[operatorReport](t, s.must(join+" --broadcast --dry-run --json"))
	if dry.Sent || len(dry.Steps) != 6 || len(dry.Steps[5].Data) == 0 {
		t.Fatalf("dry run: %+v", dry)
	}
	s.prints(join+" --broadcast", "done: 6 steps")
	st := decode[enroll.Status](t, s.must("operator status --json"+on))
	if !st.Member || st.WeightGwei != 16.25e9 || st.Socket != "/ip4/127.0.0.1/tcp/9470" {
		t.Fatalf("status %+v", st)
	}
	s.prints(join+" --broadcast", "fully registered")
	s.changeOfStake(on)

	s.prints("operator deregister"+on, "stays slashable for 1000 more blocks")
	if _, told, err := s.run("operator deregister --broadcast" + on); err != nil ||
		!strings.Contains(told, "keep the node running") || !strings.Contains(told, attesterWarning) {
		t.Fatalf("deregister told %s, %v", told, err)
	}
	s.prints("operator status"+on, "left; slashable for", "30 STAKE can still be slashed")
	s.prints("operator deregister --broadcast"+on, "nothing to leave")
}

// changeOfStake changes a stake of 32.5 tokens, half of it allocated, to 40 tokens with a quarter allocated.
func (s *shell) changeOfStake(on string) {
	s.t.Helper()
	s.refused("operator stake"+on, "nothing to change")
	s.refused("operator stake --magnitude 0"+on, "above 0")
	s.refused("operator stake --deposit 40 --max-fee 0.000001 --broadcast"+on, "the limit is 0.000001")
	s.prints("operator stake --deposit 40 --magnitude 0.75"+on, "deposit 7.5 STAKE", "Nothing was sent")
	s.prints("operator stake --deposit 40 --magnitude 0.75 --broadcast"+on, "done: 3 steps")
	s.prints("operator stake --magnitude 0.25 --broadcast"+on, "done: 1 step")
	s.prints("operator stake --magnitude 0.25 --broadcast"+on, "nothing to do")
}

func TestRegisterExplainsBadInput(t *testing.T) {
	s := newShell(t)
	s.must("keys new --kind ecdsa --keystore @eth.json --password-file @password")
	s.must("keys new --kind bls --keystore @bls.json --password-file @password")
	l1 := s.chainFor("eth.json")
	s.write("wrong", "incorrect horse\n")
	base := "operator register --rpc " + l1.HTTP() + " --deployment @deployment.json --socket /ip4/127.0.0.1/tcp/9470"
	keys := " --ecdsa-keystore @eth.json --ecdsa-password-file @password --bls-keystore @bls.json " +
		"--bls-password-file @password"
	s.refused(base+keys+" --deposit 99", "holds 50 STAKE")
	s.refused(base+keys, "a weight of 0 ETH")
	s.refused(base+keys+" --deposit 1e3", "not a valid amount")
	s.refused(base+keys+" --magnitude 2", "up to 1")
	s.refused(base+keys+" --strategy 0x12", "is not a valid address")
	s.refused(strings.Replace(base, "127.0.0.1/tcp/9470", "0.0.0.0/tcp/9470", 1)+keys, "is a listen address")
	s.refused(strings.Replace(base, "/ip4/127.0.0.1/tcp/9470", "node.example.org", 1)+keys, "host:port or a multiaddr")
	s.refused(base+" --bls-keystore @bls.json --bls-password-file @password", "--ecdsa-keystore is missing")
	s.refused(base+
		" --ecdsa-keystore @bls.json --ecdsa-password-file @password --bls-keystore @bls.json --bls-password-file "+
		"@password", "holds a bls key")
	s.refused(base+" --ecdsa-keystore @eth.json --bls-keystore @bls.json --bls-password-file @wrong", "wrong password")
	s.refused(base+" --ecdsa-keystore @eth.json --bls-keystore @none.json --bls-password-file @password",
		"no such file")
	s.refused(strings.Replace(base, l1.HTTP(), "http://127.0.0.1:1/key", 1)+keys, "no Ethereum RPC can be used")
	s.refused(strings.Replace(base, "@deployment.json", "@password", 1)+keys, "deployment file")
	s.refused("operator status --rpc "+l1.HTTP()+" --deployment @deployment.json --operator me",
		"is not a valid address")
	_, warned, err := s.run("operator status --rpc http://127.0.0.1:1/key --rpc " + l1.HTTP() +
		" --deployment @deployment.json --ecdsa-keystore @eth.json")
	if err != nil || !strings.Contains(warned, "skipping an endpoint") || strings.Contains(warned, "/key") {
		t.Fatalf("one dead RPC: %v\n%s", err, warned)
	}
}

func TestKeysCommands(t *testing.T) {
	s := newShell(t)
	s.write("bls.secret", strings.Repeat("07", 32))
	s.write("empty", "\n")
	deployed := &deploy.Deployment{ChainID: 7, DeployedAtBlock: 1}
	deployed.EspressoAVS[0], deployed.LightClient[0], deployed.Slasher[0] = 1, 2, 3
	deployed.AllocationManager[0], deployed.DelegationManager[0], deployed.StrategyManager[0],
		deployed.KeyRegistrar[0] = 4, 5, 6, 7
	deployed.Strategies = append(deployed.Strategies, deployed.EspressoAVS)
	if err := deployed.Save(s.path("deployment.json")); err != nil {
		t.Fatal(err)
	}

	s.refused("keys new --kind rsa --keystore @k --password-file @password", "bls (consensus) or ecdsa")
	s.refused("keys new --kind bls --keystore @k --password-file @empty", "password is empty")
	s.refused("keys new --kind bls --keystore @k --password-file @password --vault @vault", "needs both")
	s.refused("keys new --kind ecdsa --keystore @k --password-file @password --vault @vault --deployment "+
		"@deployment.json", "only a bls key")
	s.refused("keys import --kind bls --keystore @k --password-file @password", "--from")
	s.refused("keys import --kind bls --keystore @k --password-file @password --secret-file @bls.secret --vault "+
		"@vault --deployment @deployment.json", "may have signed before")
	if _, err := os.Lstat(s.path("k")); err == nil {
		t.Fatal("a refused command left a key")
	}

	first := decode[madeKey](t,
		s.must("keys import --kind bls --keystore @keys/a.json --password-file @password --secret-file @bls.secret "+
			"--never-signed --vault @vault --deployment @deployment.json --json"))
	s.refused("keys import --kind bls --keystore @keys/a.json --password-file @password --secret-file @bls.secret",
		"never overwritten")
	again := decode[madeKey](t,
		s.must("keys import --kind bls --keystore @keys/b.json --password-file @password --from @keys/a.json "+
			"--from-password-file @password --json"))
	if first.Public != again.Public || again.Vault != "" {
		t.Fatalf("%+v became %+v", first, again)
	}
	s.must("keys new --kind ecdsa --keystore @keys/c.json --password-file @password")
	if listed := decode[[]keystore.Info](t, s.must("keys list --json --dir @keys")); len(listed) != 3 ||
		listed[2].Kind != keystore.ECDSA {
		t.Fatalf("listed %+v", listed)
	}
	if out := s.must("keys list --dir @."); !strings.Contains(out, "Not keystores") ||
		strings.Contains(out, strings.Repeat("07", 32)) {
		t.Fatalf("listed %s", out)
	}

	key, err := keystore.LoadBLS(s.path("keys/a.json"), mustPassword(t))
	if err != nil {
		t.Fatal(err)
	}
	v, err := vault.Open(s.path("vault"), key, deployed.Domain())
	if err != nil {
		t.Fatalf("the first safety record: %v", err)
	}
	if err := v.Close(); err != nil {
		t.Fatal(err)
	}
}
