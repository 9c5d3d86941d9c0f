package main

import (
	"encoding/hex"
	"fmt"
	"math/big"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/steward"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// newStewardShell returns a test shell and an L1 chain, with keystores for an operator and the AVS admin.
func newStewardShell(t *testing.T) (*shell, *devl1.L1) {
	t.Helper()
	s := newShell(t)
	s.must("keys new --kind ecdsa --keystore @eth.json --password-file @password")
	s.must("keys new --kind bls --keystore @bls.json --password-file @password")
	l1 := s.chainFor("eth.json")
	s.write("steward.secret", hex.EncodeToString(crypto.FromECDSA(l1.Account(0).Key)))
	s.must("keys import --kind ecdsa --keystore @steward.json --password-file @password --secret-file @steward.secret")
	return s, l1
}

// EigenLayer accepts a reward plan once the AVS admin has the tokens. The participation data is fictitious.
func TestRewardsSubmissionRequiresTokens(t *testing.T) {
	s, l1 := newStewardShell(t)
	on := " --rpc " + l1.HTTP() +
		" --deployment @deployment.json --ecdsa-password-file @password --ecdsa-keystore @eth.json"
	s.must("operator register --broadcast --bls-keystore @bls.json --bls-password-file @password --socket " +
		"/ip4/127.0.0.1/tcp/9470 --deposit 40" + on)
	member := decode[struct{ Operator string }](t, s.must("operator status --json"+on)).Operator
	d, err := deploy.Load(s.path("deployment.json"))
	if err != nil {
		t.Fatal(err)
	}
	owner, err := l1.Signer(0)
	if err != nil {
		t.Fatal(err)
	}
	owner.Context = t.Context()
	const day = 86_400
	r := steward.Rewards{Token: d.Token, Amount: big.NewInt(1e6),
		Signed: map[types.Address]uint64{types.Address(common.HexToAddress(member)): 40e9},
		Start:  uint32(time.Now().Unix()/day-3) * day, Duration: day}
	steps, parts, err := r.Plan(t.Context(), l1.Client(), d)
	if err != nil || len(parts) != 1 || parts[0].Amount.Int64() != 1e6 {
		t.Fatalf("parts %+v, %v", parts, err)
	}
	if err := deploy.Simulate(t.Context(), l1.Client(), owner.From, steps); err == nil {
		t.Fatal("rewards without the tokens")
	}
	token, err := bindings.NewDevToken(d.Token, l1.Client())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := token.Mint(owner, owner.From, r.Amount); err != nil {
		t.Fatal(err)
	}
	if err := l1.Mine(0); err != nil {
		t.Fatal(err)
	}
	if err := deploy.Send(t.Context(), l1.Client(), owner, steps); err != nil {
		t.Fatal(err)
	}
}

// One command verifies a day's quorum certificates against the stake table on L1, divides the reward among their
// signers and submits it to EigenLayer. The day is paid only once, even if the command is repeated, runs elsewhere, or
// follows an interrupted run.
func TestRewardsPaysEachDayOnce(t *testing.T) {
	s, l1 := newStewardShell(t)
	l1At := " --rpc " + l1.HTTP() + " --deployment @deployment.json"
	by := l1At + " --ecdsa-password-file @password --ecdsa-keystore @steward.json"
	s.must("operator register --broadcast --bls-keystore @bls.json --bls-password-file @password --socket " +
		"/ip4/127.0.0.1/tcp/9470 --deposit 40 --ecdsa-password-file @password --ecdsa-keystore @eth.json" + l1At)
	s.must("deploy start --broadcast --min-total 1" + by)
	if err := l1.Mine(int(l1.Finality())); err != nil {
		t.Fatal(err)
	}
	d, err := deploy.Load(s.path("deployment.json"))
	if err != nil {
		t.Fatal(err)
	}

	day := time.Now().UTC().Truncate(24*time.Hour).AddDate(0, 0, -3)
	nodes := s.chainSince(day, s.must("client table"+l1At))
	pay := func(days int) string {
		return fmt.Sprintf("steward rewards --broadcast --url %s --token %s --amount 5 --from %s --days %d", nodes,
			d.Token, day.Format(time.DateOnly), days) + by
	}
	token, err := bindings.NewDevToken(d.Token, l1.Client())
	if err != nil {
		t.Fatal(err)
	}
	owner, err := l1.Signer(0)
	if err != nil {
		t.Fatal(err)
	}
	for _, act := range []func() (*gethtypes.Transaction, error){
		func() (*gethtypes.Transaction, error) { return token.Mint(owner, owner.From, big.NewInt(9e18)) },
		// Simulate the token approval that an interrupted run with a different amount left behind.
		func() (*gethtypes.Transaction, error) { return token.Approve(owner, d.EspressoAVS, big.NewInt(1)) },
	} {
		if _, err := act(); err != nil {
			t.Fatal(err)
		}
		if err := l1.Mine(0); err != nil {
			t.Fatal(err)
		}
	}
	if text := s.must(pay(1)); !strings.Contains(text, "submit rewards for 1 operators") ||
		!strings.Contains(text, "done") {
		t.Fatalf("paid: %s", text)
	}
	if err := l1.Mine(int(l1.Finality())); err != nil {
		t.Fatal(err)
	}
	s.prints("operator status --ecdsa-keystore @eth.json"+l1At, "earned       5 STAKE since block")
	s.refused(pay(1), "day is paid once")
	s.refused(pay(2), "day is paid once")
	if got, err := token.BalanceOf(nil, d.RewardsCoordinator); err != nil || got.Cmp(big.NewInt(5e18)) != 0 {
		t.Fatalf("EigenLayer has %v, %v", got, err)
	}
}

// chainSince serves a sequencer chain with blocks on every day starting with day, and returns its URL. The only
// operator is the one in the shell's keystore, which is in the stake table on L1.
func (s *shell) chainSince(day time.Time, table string) (url string) {
	s.t.Helper()
	rows, com, err := schema.ParseStakeTable([]byte(table))
	if err != nil {
		s.t.Fatal(err)
	}
	key, err := keystore.LoadBLS(s.path("bls.json"), mustPassword(s.t))
	if err != nil {
		s.t.Fatal(err)
	}
	c := apitest.Start(s.t, rows.Domain(), com, []*bls.SecretKey{key})
	c.Wait(day.Sub(time.UnixMilli(int64(c.Blocks[0].Header.TimestampMs))))
	for range 3 {
		for range 5 {
			c.Append()
		}
		c.Wait(24 * time.Hour)
	}
	node, err := api.New(apitest.NewNode(c, mempool.DefaultLimits()), prometheus.NewRegistry(), zerolog.Nop(), time.Now,
		api.DefaultLimits())
	if err != nil {
		s.t.Fatal(err)
	}
	server := httptest.NewServer(node.Handler())
	s.t.Cleanup(server.Close)
	return server.URL
}
