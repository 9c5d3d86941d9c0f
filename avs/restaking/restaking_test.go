package restaking_test

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"strings"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/RewardsCoordinator"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/restaking"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
)

// delays are EigenLayer delays that are short enough for a test to mine past them quickly.
var delays = deploy.Delays{Deallocation: 50, Configuration: 1, Withdrawal: 50}

var stake = new(big.Int).Mul(big.NewInt(100), big.NewInt(1e18))

// world is a chain with EigenLayer on which account 1 is a registered operator.
type world struct {
	*testing.T
	l1       *devl1.L1
	d        *deploy.Deployment
	owner    *bind.TransactOpts
	token    *bindings.DevToken
	strategy common.Address // The strategy of token.
}

func newWorld(t *testing.T) *world {
	t.Helper()
	n := chaintest.Deploy(t, chaintest.Options{Window: delays.Withdrawal, NoTimelock: true})
	w := &world{T: t, l1: n.L1, d: n.Deployment, strategy: n.Tokens[0].Strategy}
	var err error
	w.owner, err = w.l1.Signer(0)
	w.must(err)
	w.owner.Context = t.Context()
	w.token, err = bindings.NewDevToken(w.d.Token, w.l1.Client())
	w.must(err)
	w.sent(w.token.Mint(w.owner, w.l1.Account(1).Address, stake))
	key, err := bls.SecretKeyFromBytes(big.NewInt(1).FillBytes(make([]byte, 32)))
	w.must(err)
	joining := w.operator(1, func(c *enroll.Config) {
		c.BLS, c.Socket, c.Deposit = key, "/ip4/127.0.0.1/tcp/9470", stake
	})
	_, err = joining.Run(t.Context(), true)
	w.must(err)
	return w
}

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func (w *world) sent(tx *types.Transaction, err error) {
	w.Helper()
	w.must(err)
	if receipt := devl1test.Mined(w.T, w.l1, tx); receipt.Status != types.ReceiptStatusSuccessful {
		w.Fatalf("reverted: %v", receipt)
	}
}

func (w *world) operator(account int, change ...func(*enroll.Config)) *enroll.Operator {
	w.Helper()
	cfg := enroll.Config{Deployment: w.d, Wallet: enroll.FromKey(w.l1.Account(account).Key), Strategy: w.strategy}
	for _, c := range change {
		c(&cfg)
	}
	op, err := enroll.New(w.l1.Client(), cfg)
	w.must(err)
	return op
}

// at returns the operator's Account at a block.
func (w *world) at(opts *bind.CallOpts) *restaking.Account {
	w.Helper()
	if opts == nil {
		head, err := w.l1.Client().BlockNumber(w.Context())
		w.must(err)
		opts = &bind.CallOpts{Context: w.Context(), BlockNumber: new(big.Int).SetUint64(head)}
	}
	return &restaking.Account{Deployment: w.d, Chain: w.l1.Client(), Operator: w.l1.Account(1).Address, At: opts}
}

// do plans an action and sends it from the given account.
func (w *world) do(account int, plan func(*restaking.Account) ([]enroll.Step, error)) (done []enroll.Step, err error) {
	w.Helper()
	err = devl1test.Within(w.Context(), devl1test.Limit, func(ctx context.Context) error {
		done, err = w.operator(account).Do(ctx, true,
			func(opts *bind.CallOpts) ([]enroll.Step, error) { return plan(w.at(opts)) })
		return err
	})
	return done, err
}

func (w *world) did(account int, kinds string, plan func(*restaking.Account) ([]enroll.Step, error)) {
	w.Helper()
	steps, err := w.do(account, plan)
	w.must(err)
	var names []string
	for _, s := range steps {
		names = append(names, string(s.Kind))
	}
	if got := strings.Join(names, " "); got != kinds {
		w.Fatalf("did %q, want %q", got, kinds)
	}
}

func (w *world) refused(want string, account int, plan func(*restaking.Account) ([]enroll.Step, error)) {
	w.Helper()
	if _, err := w.do(account, plan); !errors.Is(err, enroll.ErrRefused) || !strings.Contains(fmt.Sprint(err), want) {
		w.Fatalf("got %v, want %q", err, want)
	}
}

func (w *world) wantTokens(of common.Address, want *big.Int) {
	w.Helper()
	got, err := w.token.BalanceOf(&bind.CallOpts{Context: w.Context()}, of)
	if err != nil || got.Cmp(want) != 0 {
		w.Fatalf("%s has %v (%v), want %v", of, got, err, want)
	}
}

func TestWithdrawalCompletesOnlyAfterDelay(t *testing.T) {
	w := newWorld(t)
	unit, strategy := enroll.Unit{Symbol: "STAKE", Decimals: 18}, w.strategy
	operator := w.l1.Account(1).Address
	tokens := func(n int64) *big.Int { return new(big.Int).Mul(big.NewInt(n), big.NewInt(1e18)) }
	queue := func(amount *big.Int) func(*restaking.Account) ([]enroll.Step, error) {
		return func(a *restaking.Account) ([]enroll.Step, error) { return a.Withdraw(operator, strategy, amount, unit) }
	}
	complete := func(a *restaking.Account) ([]enroll.Step, error) { return a.Complete(operator, false) }

	w.refused("can withdraw 100 STAKE at most", 1, queue(tokens(101)))
	w.refused("only "+operator.Hex()+" itself", 2, func(a *restaking.Account) ([]enroll.Step, error) {
		return a.Withdraw(w.l1.Account(2).Address, strategy, nil, unit) // This would withdraw the admin's own stake.
	})
	w.did(1, "queue_withdrawal", queue(tokens(30)))
	w.did(1, "", complete)
	waiting, err := w.at(nil).Withdrawals()
	if err != nil || len(waiting) != 1 || waiting[0].Ready || waiting[0].Parts[0].Tokens.Cmp(tokens(30)) != 0 {
		t.Fatalf("waiting: %+v, %v", waiting, err)
	}
	w.must(w.l1.Mine(int(delays.Withdrawal) + 1))
	w.did(1, "complete_withdrawal", complete)
	w.wantTokens(w.l1.Account(1).Address, tokens(30))

	w.did(1, "queue_withdrawal", queue(nil))
	w.refused("no stake of its own", 1, queue(nil))
	w.must(w.l1.Mine(int(delays.Withdrawal) + 1))
	w.did(1, "complete_withdrawal", complete)
	w.wantTokens(w.l1.Account(1).Address, stake)
}

// An appointee can use its permissions and an admin can grant them. The operator's own account must keep all of its
// permissions.
func TestAdminsAndAppointeesActWithinPermissions(t *testing.T) {
	w := newWorld(t)
	admin, appointee := w.l1.Account(2).Address, w.l1.Account(3).Address
	accept := func(a *restaking.Account) ([]enroll.Step, error) { return a.AcceptAdmin(admin) }
	w.refused("was not proposed", 2, accept)
	propose := func(a *restaking.Account) ([]enroll.Step, error) { return a.ProposeAdmin(t.Context(), admin, false) }
	w.did(1, "propose_admin accept_admin propose_admin", propose)
	w.did(1, "", propose)
	w.did(2, "accept_admin", accept)

	right, err := restaking.ParseRight(w.d, " Metadata ")
	w.must(err)
	if _, err := restaking.ParseRight(w.d, "everything"); !strings.Contains(fmt.Sprint(err), "allocation-delay") {
		t.Fatalf("an unknown right: %v", err)
	}
	describe := func() error {
		_, err := w.operator(3, func(c *enroll.Config) {
			c.Operator, c.MetadataURI = w.l1.Account(1).Address, "https://operator.example.org"
		}).Update(t.Context(), true)
		return err
	}
	if err := describe(); err == nil {
		t.Fatal("an appointee without a right describes the operator")
	}
	appoint := func(take bool) func(a *restaking.Account) ([]enroll.Step, error) {
		return func(a *restaking.Account) ([]enroll.Step, error) {
			return a.Appoint(appointee, []restaking.Right{right}, take)
		}
	}
	w.did(2, "add_appointee", appoint(false))
	w.must(describe())
	all, err := w.at(nil).Appointees()
	if err != nil || len(all) != 1 || all["metadata"][0] != appointee {
		t.Fatalf("appointees %v, %v", all, err)
	}
	w.did(1, "remove_appointee", appoint(true))
	remove := func(who common.Address) func(a *restaking.Account) ([]enroll.Step, error) {
		return func(a *restaking.Account) ([]enroll.Step, error) { return a.RemoveAdmin(who) }
	}
	w.did(1, "remove_admin", remove(admin))
	w.refused("the only admin", 1, remove(w.l1.Account(1).Address))
}

// The contract must pay a proof that is built from EigenLayer's file exactly once, for any number of earners and
// tokens.
func TestClaimPaysPublishedEarningsOnce(t *testing.T) {
	w := newWorld(t)
	operator := w.l1.Account(1).Address
	coordinator, err := RewardsCoordinator.NewRewardsCoordinator(w.d.RewardsCoordinator, w.l1.Client())
	w.must(err)
	w.sent(w.token.Mint(w.owner, w.d.RewardsCoordinator, stake))
	claim := func(d *restaking.Distribution, to common.Address) func(*restaking.Account) ([]enroll.Step, error) {
		return func(a *restaking.Account) ([]enroll.Step, error) { return a.Claim(d, operator, to) }
	}
	earned := new(big.Int)
	for day, others := range []int{0, 1, 2, 6} {
		earned.Add(earned, big.NewInt(1000))
		file := fmt.Sprintf(`{"earner":%q,"token":%q,"snapshot":1,"cumulative_amount":"%d"}`, operator, w.d.Token,
			earned)
		for i := range others {
			file += fmt.Sprintf("\n"+`{"earner":"0x%040x","token":%q,"cumulative_amount":7}`, i+1, w.d.Token)
			file += fmt.Sprintf("\n"+`{"earner":%q,"token":"0x%040x","cumulative_amount":"0"}`, operator, i+1)
		}
		d, err := restaking.ReadDistribution(strings.NewReader(file))
		w.must(err)
		if day == 0 {
			w.refused("published no rewards", 1, claim(d, operator))
		} else {
			w.refused("no distribution with these earnings", 1, claim(d, operator))
		}
		w.sent(coordinator.SubmitRoot(w.owner, d.Root(), uint32(1_700_000_000+86_400*day)))
		w.refused("can claim for", 2, func(a *restaking.Account) ([]enroll.Step, error) {
			return a.Claim(d, w.l1.Account(2).Address, operator)
		})
		w.did(1, "claim_rewards", claim(d, common.Address{9}))
		w.did(1, "", claim(d, common.Address{9}))
		w.wantTokens(common.Address{9}, earned)
	}
	for _, bad := range []string{"", "[]", `{"earner":"0x12"}`, `{"earner":"` + operator.Hex() + `"}`} {
		if _, err := restaking.ReadDistribution(strings.NewReader(bad)); err == nil {
			t.Errorf("%q is read as earnings", bad)
		}
	}
}
