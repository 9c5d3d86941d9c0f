package steward_test

import (
	"fmt"
	"math/big"
	"testing"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/RewardsCoordinator"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyBase"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/restaking"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
	"github.com/espresso-avs/espresso/internal/testutil/sidecartest"
)

const day = 86_400

// rewardsChain has the real contracts. Account 0 is the AVS admin. The chain starts shortly before midnight, and each
// block takes one second.
type rewardsChain struct {
	testing.TB
	l1          *devl1.L1
	d           *deploy.Deployment
	midnight    uint32
	coordinator *RewardsCoordinator.RewardsCoordinator
	delegation  *DelegationManager.DelegationManager
	reward      *bindings.DevToken
}

// lastMidnight is the midnight at which the test's day ends. It is fixed, because all tests share one deployment.
var lastMidnight = time.Now().Truncate(24*time.Hour).AddDate(0, 0, -1)

func newRewardsChain(t testing.TB) *rewardsChain {
	t.Helper()
	n := chaintest.Prepared(t, "rewards", func() *chaintest.Network {
		return chaintest.Deploy(t, chaintest.Options{NoTimelock: true,
			Chain: devl1.Config{Seed: "rewards", Accounts: 16, Age: time.Since(lastMidnight) + 400*time.Second}})
	})
	w := &rewardsChain{TB: t, midnight: uint32(lastMidnight.Unix()), l1: n.L1, d: n.Deployment}
	var err error
	w.coordinator, err = RewardsCoordinator.NewRewardsCoordinator(w.d.RewardsCoordinator, w.l1.Client())
	w.must(err)
	w.delegation, err = DelegationManager.NewDelegationManager(w.d.DelegationManager, w.l1.Client())
	w.must(err)
	w.reward, err = bindings.NewDevToken(w.d.Token, w.l1.Client())
	w.must(err)
	return w
}

func tokens(n int64) *big.Int { return new(big.Int).Mul(big.NewInt(n), big.NewInt(1e18)) }

func (c *rewardsChain) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

func (c *rewardsChain) sent(tx *gethtypes.Transaction, err error) {
	c.Helper()
	c.must(err)
	if receipt := devl1test.Mined(c.TB, c.l1, tx); receipt.Status != gethtypes.ReceiptStatusSuccessful {
		c.Fatalf("reverted: %v", receipt)
	}
}

func (c *rewardsChain) address(account int) common.Address { return c.l1.Account(account).Address }

func (c *rewardsChain) signer(account int) *bind.TransactOpts {
	c.Helper()
	signer, err := c.l1.Signer(account)
	c.must(err)
	signer.Context = c.Context()
	return signer
}

func (c *rewardsChain) balance(owner common.Address) *big.Int {
	c.Helper()
	balance, err := c.reward.BalanceOf(nil, owner)
	c.must(err)
	return balance
}

func (c *rewardsChain) strategy(set int) common.Address {
	if set == 0 {
		return chaintest.TokenStrategy(c.d)
	}
	return c.d.Redistributing[0]
}

// deposit buys whole shares in the strategy of an operator set.
func (c *rewardsChain) deposit(account, set int, shares int64) {
	c.Helper()
	strategy, err := StrategyBase.NewStrategyBaseCaller(c.strategy(set), c.l1.Client())
	c.must(err)
	underlying, err := strategy.UnderlyingToken(nil)
	c.must(err)
	token, err := bindings.NewDevToken(underlying, c.l1.Client())
	c.must(err)
	manager, err := StrategyManager.NewStrategyManager(c.d.StrategyManager, c.l1.Client())
	c.must(err)
	amount, err := strategy.SharesToUnderlyingView(nil, tokens(shares))
	c.must(err)
	c.sent(token.Mint(c.signer(account), c.address(account), amount))
	c.sent(token.Approve(c.signer(account), c.d.StrategyManager, amount))
	c.sent(manager.DepositIntoStrategy(c.signer(account), c.strategy(set), underlying, amount))
}

func (c *rewardsChain) operator(account, set int) *enroll.Operator {
	c.Helper()
	key, err := bls.SecretKeyFromBytes(big.NewInt(int64(account + 1)).FillBytes(make([]byte, 32)))
	c.must(err)
	socket := fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", 9000+account)
	if account == 3 { // An operator without a socket earns the same rewards.
		socket = enroll.NoSocket
	}
	op, err := enroll.New(c.l1.Client(), enroll.Config{Deployment: c.d, Set: uint32(set), BLS: key,
		Strategy: c.strategy(set), Wallet: enroll.FromKey(c.l1.Account(account).Key), Socket: socket})
	c.must(err)
	return op
}

// join stakes the operator's own tokens and joins the set.
func (c *rewardsChain) join(account, set int, amount int64) {
	c.Helper()
	c.deposit(account, set, amount)
	_, err := c.operator(account, set).Run(c.Context(), true)
	c.must(err)
}

func (c *rewardsChain) delegate(account, operator, set int, amount int64) {
	c.Helper()
	c.deposit(account, set, amount)
	c.sent(c.delegation.DelegateTo(c.signer(account), c.address(operator),
		DelegationManager.ISignatureUtilsMixinTypesSignatureWithExpiry{Expiry: new(big.Int)}, [32]byte{}))
}

func (c *rewardsChain) passMidnight() {
	c.Helper()
	head, err := c.l1.Client().HeaderByNumber(c.Context(), nil)
	c.must(err)
	if head.Time >= uint64(c.midnight) {
		c.Fatal("the setup took until after midnight")
	}
	c.must(c.l1.Mine(int(uint64(c.midnight)-head.Time) + 1))
}

// calculateEarnings applies EigenLayer's off-chain rules for operator-directed rewards to the submissions on the chain.
// An operator gets its percentage. Its stakers share the rest by shares times multiplier in the submitted strategies,
// and that part is lost if there are none. The AVS is refunded for an operator that is not in the set.
func (c *rewardsChain) calculateEarnings(stakers []int) sidecartest.Earnings {
	c.Helper()
	manager, err := AllocationManager.NewAllocationManagerCaller(c.d.AllocationManager, c.l1.Client())
	c.must(err)
	events, err := c.coordinator.FilterOperatorDirectedOperatorSetRewardsSubmissionCreated(nil, nil, nil)
	c.must(err)
	earnings := sidecartest.Earnings{}
	for events.Next() {
		set, s := events.Event.OperatorSet, events.Event.OperatorDirectedRewardsSubmission
		for _, r := range s.OperatorRewards {
			member, err := manager.IsMemberOfOperatorSet(nil, r.Operator, AllocationManager.OperatorSet(set))
			c.must(err)
			if !member {
				earnings.Add(set.Avs, s.Token, r.Amount)
				continue
			}
			bips, err := c.coordinator.GetOperatorSetSplit(nil, r.Operator, set)
			c.must(err)
			commission := fraction(r.Amount, big.NewInt(int64(bips)), big.NewInt(restaking.MaxSplit))
			earnings.Add(r.Operator, s.Token, commission)
			weights, total := c.stakerWeights(stakers, r.Operator, s.StrategiesAndMultipliers)
			for staker, weight := range weights {
				earnings.Add(staker, s.Token, fraction(new(big.Int).Sub(r.Amount, commission), weight, total))
			}
		}
	}
	c.must(events.Error())
	return earnings
}

func fraction(amount, numerator, denominator *big.Int) *big.Int {
	product := new(big.Int).Mul(amount, numerator)
	return product.Div(product, denominator)
}

func (c *rewardsChain) stakerWeights(stakers []int, operator common.Address,
	strategies []RewardsCoordinator.IRewardsCoordinatorTypesStrategyAndMultiplier,
) (weights map[common.Address]*big.Int, total *big.Int) {
	c.Helper()
	weights, total = map[common.Address]*big.Int{}, new(big.Int)
	for _, account := range stakers {
		delegatedTo, err := c.delegation.DelegatedTo(nil, c.address(account))
		c.must(err)
		weight := new(big.Int)
		for _, s := range strategies {
			shares, err := c.delegation.GetWithdrawableShares(nil, c.address(account), []common.Address{s.Strategy})
			c.must(err)
			weight.Add(weight, new(big.Int).Mul(shares.WithdrawableShares[0], s.Multiplier))
		}
		if delegatedTo == operator && weight.Sign() > 0 {
			weights[c.address(account)] = weight
			total.Add(total, weight)
		}
	}
	return weights, total
}

// claim claims an account's rewards with a proof from the sidecar.
func (c *rewardsChain) claim(account int, sidecar *restaking.Sidecar) {
	c.Helper()
	_, err := c.operator(account, 0).Do(c.Context(), true, func(at *bind.CallOpts) ([]enroll.Step, error) {
		a := &restaking.Account{Deployment: c.d, Chain: c.l1.Client(), Operator: c.address(account), At: at}
		proof, err := a.ProofFromSidecar(sidecar)
		if err != nil {
			return nil, err
		}
		return a.ClaimProof(proof, restaking.ClaimOptions{Sender: a.Operator, Recipient: a.Operator})
	})
	c.must(err)
}
