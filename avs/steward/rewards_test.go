package steward_test

import (
	"errors"
	"math/big"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
	"github.com/espresso-avs/espresso/avs/restaking"
	"github.com/espresso-avs/espresso/avs/steward"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/sidecartest"
)

// lastDay returns rewards for the day that ends at midnight, in which every operator signed once with its weight.
func (c *rewardsChain) lastDay(amount *big.Int, operators ...common.Address) steward.Rewards {
	c.Helper()
	avs, err := bindings.NewEspressoAVSCaller(c.d.EspressoAVS, c.l1.Client())
	c.must(err)
	weights, err := avs.Weights(nil, operators)
	c.must(err)
	r := steward.Rewards{Token: c.d.Token, Amount: amount, Signed: map[types.Address]uint64{}, Start: c.midnight - day,
		Duration: day}
	for i, operator := range operators {
		r.Signed[types.Address(operator)] = weights[i]
	}
	c.sent(c.reward.Mint(c.signer(0), c.address(0), amount))
	return r
}

func (c *rewardsChain) payout(r steward.Rewards) *steward.Payout {
	c.Helper()
	p, err := r.Payout(c.Context(), c.l1.Client(), c.d)
	c.must(err)
	return p
}

func (c *rewardsChain) send(steps []deploy.Step) {
	c.Helper()
	c.must(deploy.Send(c.Context(), c.l1.Client(), c.signer(0), steps))
}

func (c *rewardsChain) wantRejected(r steward.Rewards, want string) {
	c.Helper()
	if _, err := r.Payout(c.Context(), c.l1.Client(), c.d); err == nil || !strings.Contains(err.Error(), want) {
		c.Fatalf("got %v, want %q", err, want)
	}
}

func TestPayoutPaysEachStakerByWeightInBothSets(t *testing.T) {
	w := newRewardsChain(t)
	if w.strategy(0) == w.strategy(1) {
		t.Fatal("the two sets have the same token")
	}
	avs, err := bindings.NewEspressoAVS(w.d.EspressoAVS, w.l1.Client())
	w.must(err)
	w.sent(avs.SetMultiplier(w.signer(0), w.strategy(1), big.NewInt(2e18)))
	const operatorA, operatorB, operatorC = 1, 2, 3
	w.join(operatorA, 0, 40)
	w.join(operatorA, 1, 5)
	w.join(operatorB, 0, 100)
	w.join(operatorB, 1, 50)
	w.join(operatorC, 0, 50)
	w.delegate(4, operatorA, 0, 60)
	w.delegate(5, operatorA, 1, 1445)
	w.delegate(6, operatorB, 1, 900)
	w.delegate(7, operatorC, 0, 950)
	w.delegate(8, operatorC, 1, 500) // operator C is not in set 1, so this stake has no weight
	w.passMidnight()

	// The operators' weights are 3,000, 2,000 and 1,000, so each unit of weight earns 10 of the 60,000 tokens. The
	// operator keeps 1 of those 10, and the staker gets 9.
	want := map[int]int64{operatorA: 3000 + 9*(40+2*5), operatorB: 2000 + 9*(100+2*50), operatorC: 1000 + 9*50,
		4: 9 * 60, 5: 9 * 2 * 1445, 6: 9 * 2 * 900, 7: 9 * 950, 8: 0}
	r := w.lastDay(tokens(60_000), w.address(operatorA), w.address(operatorB), w.address(operatorC))
	w.send(w.payout(r).Steps)
	if got := w.balance(w.d.RewardsCoordinator); got.Cmp(r.Amount) != 0 {
		t.Fatalf("EigenLayer received %v, want %v", got, r.Amount)
	}

	earnings, mock := w.calculateEarnings([]int{1, 2, 3, 4, 5, 6, 7, 8}), sidecartest.Start(t)
	mock.Publish(earnings, nil)
	w.sent(w.coordinator.SubmitRoot(w.signer(0), earnings.Root(), w.midnight))
	sidecar, err := restaking.NewSidecar(mock.URL)
	w.must(err)
	for account, amount := range want {
		w.claim(account, sidecar)
		if got := w.balance(w.address(account)); got.Cmp(tokens(amount)) != 0 {
			t.Errorf("account %d received %v, want %d tokens", account, got, amount)
		}
	}
	for _, contract := range []common.Address{w.d.RewardsCoordinator, w.d.EspressoAVS} {
		if left := w.balance(contract); left.Sign() != 0 {
			t.Errorf("%v units are left in %s", left, contract)
		}
	}
}

func TestPayoutUsesTheStakeOfThePeriodAndResumes(t *testing.T) {
	w := newRewardsChain(t)
	w.join(1, 0, 60)
	w.join(1, 1, 40)
	r := w.lastDay(tokens(200), w.address(1))
	r.Signed[types.Address{0xff}] = 100e9 // an operator without stake
	w.wantRejected(r, "the period is not over")
	w.passMidnight()
	w.deposit(1, 1, 900)

	p := w.payout(r)
	if s := p.Shares; s[0].Sets[0].Cmp(tokens(60)) != 0 || s[0].Sets[1].Cmp(tokens(40)) != 0 ||
		s[1].Withheld.Cmp(tokens(100)) != 0 || p.Due.Cmp(tokens(100)) != 0 {
		t.Fatalf("shares %+v, due %v", s, p.Due)
	}
	pruned, err := ethclient.Dial(rpctest.New(t, w.l1.HTTP(), rpctest.Behaviour{StateKept: 2}).URL)
	w.must(err)
	defer pruned.Close()
	if _, err := r.Payout(t.Context(), pruned, w.d); !errors.Is(err, steward.ErrHistoryUnavailable) {
		t.Fatalf("without the period's state: %v", err)
	}
	current, err := r.CurrentStakes(t.Context(), pruned, w.d)
	if err != nil || current[1].Weights[w.address(1)].Cmp(new(big.Int).Mul(tokens(940), tokens(1))) != 0 {
		t.Fatalf("current stakes %+v, %v", current, err)
	}

	// Leave out the last step, as if the run were interrupted between the submissions for the two operator sets.
	w.send(p.Steps[:len(p.Steps)-1])
	if p = w.payout(r); len(p.Steps) != 1 || len(p.Warnings) != 1 {
		t.Fatalf("the second run plans %+v", p)
	}
	w.send(p.Steps)
	w.wantRejected(r, "day is paid once")
	if got := w.balance(w.d.RewardsCoordinator); got.Cmp(tokens(100)) != 0 {
		t.Fatalf("EigenLayer received %v", got)
	}
}

// madeUp returns rewards for operators that are not registered, with equal stake in the given number of sets.
// EspressoAVS and the RewardsCoordinator do not look operators up, so their gas is the same as for real ones.
func (c *rewardsChain) madeUp(operators, sets, daysAgo int) steward.Rewards {
	r := c.lastDay(tokens(int64(2 * operators)))
	r.Start, r.Stakes = c.midnight-uint32(daysAgo)*day, new(steward.Stakes)
	for set := range sets {
		r.Stakes[set] = steward.SetStake{Multipliers: map[common.Address]*big.Int{c.strategy(set): tokens(1)},
			Weights: map[common.Address]*big.Int{}}
		for i := range operators {
			operator := common.BytesToAddress(crypto.Keccak256(big.NewInt(int64(i)).Bytes()))
			r.Signed[types.Address(operator)], r.Stakes[set].Weights[operator] = 1, common.Big1
		}
	}
	return r
}

func TestPayoutSubmitsForAThousandOperators(t *testing.T) {
	w := newRewardsChain(t)
	r := w.madeUp(1000, 2, 9)
	steps := w.payout(r).Steps
	w.must(deploy.Simulate(t.Context(), w.l1.Client(), w.address(0), steps))
	w.send(steps)
	t.Logf("%s: %d bytes, gas limit %d", steps[2].Name, len(steps[2].Data), steps[2].Gas)
	w.wantPaidOnce(r)

	// Earlier releases submitted the entire reward for operator set 0. Operator set 1 must not be paid on top of that.
	w.send(w.payout(w.madeUp(3, 1, 6)).Steps)
	w.wantRejected(w.madeUp(3, 2, 6), "day is paid once")
}
