package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/big"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// slasherFixture holds a chain with one registered operator, that operator's secret key, and the files of an unrelated
// slasher.
type slasherFixture struct {
	t   *testing.T
	dir string
	key *bls.SecretKey
	d   *deploy.Deployment

	operator common.Address
}

func (s *slasherFixture) path(name string) string { return filepath.Join(s.dir, name) }

func (s *slasherFixture) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func newSlasherFixture(t *testing.T) *slasherFixture {
	t.Helper()
	c := &slasherFixture{t: t, dir: t.TempDir()}
	// Mine past EigenLayer's deallocation delay (the slashable window) first, because EigenLayer cannot slash on a
	// chain that is shorter than that. Do it before the light client starts, because evidence is only valid for one
	// such window after that start.
	l1, d := timedDevChain(t, deploy.DevConfig{}, int(deploy.ShortDelays.Withdrawal)+1)
	owner := signerOf(t, l1, 0)
	c.d, c.operator = d, l1.Account(1).Address
	var err error
	c.key, err = bls.NewSecretKey(rand.NewChaCha8([32]byte{1}))
	c.check(err)
	token, err := bindings.NewDevToken(c.d.Token, l1.Client())
	c.check(err)
	_, err = token.Mint(owner, l1.Account(1).Address, big.NewInt(1e18))
	c.check(err)
	c.check(l1.Mine(1))
	o, err := enroll.New(l1.Client(), enroll.Config{
		Deployment: c.d, Wallet: enroll.FromKey(l1.Account(1).Key), BLS: c.key, Socket: "/ip4/127.0.0.1/tcp/1",
		Deposit: big.NewInt(1e18),
	})
	c.check(err)
	_, err = o.Run(t.Context(), true)
	c.check(err)
	c.check(deploy.Genesis(t.Context(), l1.Client(), owner, c.d, 0))
	c.check(l1.Mine(int(l1.Finality()))) // Finalize the light client's start on L1.
	c.check(l1.Skip(devl1.GenesisAge))   // The endpoint would otherwise count as stale.

	c.check(c.d.Save(c.path("deployment.json")))
	c.check(keystore.CreateECDSA(c.path("key.json"), l1.Account(7).Key, mustPassword(t), keystore.Light))
	c.write("password", "correct horse\n")
	c.write("slasher.yaml", fmt.Sprintf(`data_dir: data
deployment: deployment.json
l1_rpc: [%s]
account: {keystore: key.json, password_file: password, confirmations: 1, poll: 10ms}
poll: 10ms
timeout: 10s
reward: true
log_level: error
`, l1.HTTP()))
	return c
}

func (s *slasherFixture) write(name, text string) {
	s.t.Helper()
	s.check(os.WriteFile(s.path(name), []byte(text), 0o600))
}

// run runs one slasher command, and returns its output and exit code.
func (s *slasherFixture) run(command string, args ...string) (string, int) {
	s.t.Helper()
	app := newApp()
	var out bytes.Buffer
	app.Writer = &out
	args = append([]string{"espresso", "slasher", command, "--config", s.path("slasher.yaml")}, args...)
	err := devl1test.Within(s.t.Context(), devl1test.Limit, func(ctx context.Context) error {
		return app.RunContext(ctx, args)
	})
	var coded cli.ExitCoder
	switch {
	case err == nil:
		return out.String(), 0
	case errors.As(err, &coded):
		return err.Error(), coded.ExitCode()
	default:
		return err.Error(), exitRuntimeError
	}
}

func (s *slasherFixture) want(code int, part, command string, args ...string) {
	s.t.Helper()
	if text, got := s.run(command, args...); got != code || !strings.Contains(text, part) {
		s.t.Fatalf("slasher %s %v: exit code %d, want %d, and %q in:\n%s", command, args, got, code, part, text)
	}
}

// evidence writes two votes for one slot into a file.
func (s *slasherFixture) evidence(name string, signer *bls.SecretKey) string {
	s.t.Helper()
	vote := func(block byte) types.Message {
		v := types.Vote{Slot: types.Slot{View: 5}, Block: types.Hash{block}, Justify: types.Rank{View: 4}}
		return &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: v, Sig: signer.Sign(s.d.Domain().Digest(v))}}
	}
	cases, err := evidence.FromMessages(s.d.Domain(), vote(1), vote(2))
	s.check(err)
	s.write(name, fmt.Sprintf("0x%x\n", cases[0].Encode()))
	return s.path(name)
}

func TestSlasherCommands(t *testing.T) {
	c := newSlasherFixture(t)
	other, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{2}))
	c.check(err)
	good, forged := c.evidence("evidence", c.key), c.evidence("forged", other)
	c.write("garbage", "0x0102")

	c.want(0, "CASE", "list")
	c.want(0, "The evidence is valid", "verify", good)
	c.want(exitRejected, "evidence_signature", "verify", forged)
	c.want(exitRejected, "evidence_malformed", "verify", c.path("garbage"))
	c.want(exitRejected, "no such file", "verify", c.path("nothing"))
	c.want(exitRejected, "expected one argument", "submit")
	c.want(0, "Nothing was sent", "submit", good)
	c.want(exitRejected, "evidence_signature", "submit", "--broadcast", forged)
	c.want(0, "[]", "list", "--json")

	operator := c.operator.Hex()
	c.want(exitRejected, "not a valid address", "watch", "--operator", "nobody")
	c.want(0, "", "watch", "--once", "--operator", operator)
	c.want(0, "-10.00%", "submit", "--broadcast", good)
	c.want(exitRejected, "is accused of 1 offenses", "watch", "--once", "--operator", operator)
	c.want(0, "final", "list")
	c.want(exitRejected, "AlreadyPunished", "submit", good)

	damaged, err := os.ReadFile(c.path("data/docket"))
	c.check(err)
	damaged[10] ^= 1
	c.check(os.WriteFile(c.path("data/docket"), damaged, 0o600))
	c.want(exitRuntimeError, "damaged", "list")

	c.check(os.Remove(c.path("key.json")))
	c.want(exitRejected, "key.json", "run")

	c.write("slasher.yaml", "data_dir: data\nwatch: 3\n")
	c.want(exitRejected, "watch", "list")
}
