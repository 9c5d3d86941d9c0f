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
	"github.com/espresso-avs/espresso/internal/sidecartest"
)

const day = 86_400

// rewardsChain has the real contracts. Account 0 is the AVS admin. The chain starts shortly before midnight, and each
// block takes one second.
type rewardsChain struct {
	*testing.T
	l1          *devl1.L1
	d           *deploy.Deployment
	midnight    uint32
	coordinator *RewardsCoordinator.RewardsCoordinator
	delegation  *DelegationManager.DelegationManager
	reward      *bindings.DevToken
}

func newRewardsChain(t *testing.T) *rewardsChain {
	t.Helper()
	midnight := time.Now().Truncate(24*time.Hour).AddDate(0, 0, -1)
	w := &rewardsChain{T: t, midnight: uint32(midnight.Unix()), l1: devl1test.Start(t, devl1.Config{BlockTime: -1,
		Fast: true, Seed: "rewards", Accounts: 16, Age: time.Since(midnight) + 400*time.Second})}
	var err error
	w.d, err = deploy.DevWith(t.Context(), w.l1.Client(), w.signer(0), deploy.DevConfig{Owner: w.address(0)})
	w.must(err)
	w.coordinator, err = RewardsCoordinator.NewRewardsCoordinator(w.d.RewardsCoordinator, w.l1.Client())
	w.must(err)
	w.delegation, err = DelegationManager.NewDelegationManager(w.d.DelegationManager, w.l1.Client())
	w.must(err)
	w.reward, err = bindings.NewDevToken(w.d.Token, w.l1.Client())
	w.must(err)
	return w
}

func tokens(n int64) *big.Int { return new(big.Int).Mul(big.NewInt(n), big.NewInt(1e18)) }

func (w *rewardsChain) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func (w *rewardsChain) sent(tx *gethtypes.Transaction, err error) {
	w.Helper()
	w.must(err)
	if receipt := devl1test.Mined(w.T, w.l1, tx); receipt.Status != gethtypes.ReceiptStatusSuccessful {
		w.Fatalf("reverted: %v", receipt)
	}
}

func (w *rewardsChain) address(account int) common.Address { return w.l1.Account(account).Address }

func (w *rewardsChain) signer(account int) *bind.TransactOpts {
	w.Helper()
	signer, err := w.l1.Signer(account)
	w.must(err)
	signer.Context = w.Context()
	return signer
}

func (w *rewardsChain) balance(owner common.Address) *big.Int {
	w.Helper()
	balance, err := w.reward.BalanceOf(nil, owner)
	w.must(err)
	return balance
}

func (w *rewardsChain) strategy(set int) common.Address {
	return [][]common.Address{w.d.Strategies, w.d.Redistributing}[set][0]
}

// deposit stakes tokens in the strategy of an operator set.
func (w *rewardsChain) deposit(account, set int, amount int64) {
	w.Helper()
	strategy, err := StrategyBase.NewStrategyBaseCaller(w.strategy(set), w.l1.Client())
	w.must(err)
	underlying, err := strategy.UnderlyingToken(nil)
	w.must(err)
	token, err := bindings.NewDevToken(underlying, w.l1.Client())
	w.must(err)
	manager, err := StrategyManager.NewStrategyManager(w.d.StrategyManager, w.l1.Client())
	w.must(err)
	w.sent(token.Mint(w.signer(account), w.address(account), tokens(amount)))
	w.sent(token.Approve(w.signer(account), w.d.StrategyManager, tokens(amount)))
	w.sent(manager.DepositIntoStrategy(w.signer(account), w.strategy(set), underlying, tokens(amount)))
}

func (w *rewardsChain) operator(account, set int) *enroll.Operator {
	w.Helper()
	key, err := bls.SecretKeyFromBytes(big.NewInt(int64(account + 1)).FillBytes(make([]byte, 32)))
	w.must(err)
	op, err := enroll.New(w.l1.Client(), enroll.Config{Deployment: w.d, Set: uint32(set), BLS: key,
		Wallet: enroll.FromKey(w.l1.Account(account).Key), Socket: fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", 9000+account)})
	w.must(err)
	return op
}

// join stakes the operator's own tokens and joins the set.
func (w *rewardsChain) join(account, set int, amount int64) {
	w.Helper()
	w.deposit(account, set, amount)
	_, err := w.operator(account, set).Run(w.Context(), true)
	w.must(err)
}

func (w *rewardsChain) delegate(account, operator, set int, amount int64) {
	w.Helper()
	w.deposit(account, set, amount)
	w.sent(w.delegation.DelegateTo(w.signer(account), w.address(operator),
		DelegationManager.ISignatureUtilsMixinTypesSignatureWithExpiry{Expiry: new(big.Int)}, [32]byte{}))
}

func (w *rewardsChain) passMidnight() {
	w.Helper()
	head, err := w.l1.Client().HeaderByNumber(w.Context(), nil)
	w.must(err)
	if head.Time >= uint64(w.midnight) {
		w.Fatal("the setup took until after midnight")
	}
	w.must(w.l1.Mine(int(uint64(w.midnight)-head.Time) + 1))
}

// calculateEarnings applies the sidecar's rules for operator-directed rewards to the submissions on the chain. An
// operator gets its split. Its stakers share the rest by shares times multiplier in the submitted strategies, and that
// part is lost if there are none. The AVS is refunded for an operator that is not in the set.
func (w *rewardsChain) calculateEarnings(stakers []int) sidecartest.Earnings {
	w.Helper()
	manager, err := AllocationManager.NewAllocationManagerCaller(w.d.AllocationManager, w.l1.Client())
	w.must(err)
	events, err := w.coordinator.FilterOperatorDirectedOperatorSetRewardsSubmissionCreated(nil, nil, nil)
	w.must(err)
	earnings := sidecartest.Earnings{}
	for events.Next() {
		set, s := events.Event.OperatorSet, events.Event.OperatorDirectedRewardsSubmission
		for _, r := range s.OperatorRewards {
			member, err := manager.IsMemberOfOperatorSet(nil, r.Operator, AllocationManager.OperatorSet(set))
			w.must(err)
			if !member {
				earnings.Add(set.Avs, s.Token, r.Amount)
				continue
			}
			bips, err := w.coordinator.GetOperatorSetSplit(nil, r.Operator, set)
			w.must(err)
			commission := fraction(r.Amount, big.NewInt(int64(bips)), big.NewInt(restaking.MaxSplit))
			earnings.Add(r.Operator, s.Token, commission)
			weights, total := w.stakerWeights(stakers, r.Operator, s.StrategiesAndMultipliers)
			for staker, weight := range weights {
				earnings.Add(staker, s.Token, fraction(new(big.Int).Sub(r.Amount, commission), weight, total))
			}
		}
	}
	w.must(events.Error())
	return earnings
}

func fraction(amount, numerator, denominator *big.Int) *big.Int {
	product := new(big.Int).Mul(amount, numerator)
	return product.Div(product, denominator)
}

func (w *rewardsChain) stakerWeights(stakers []int, operator common.Address,
	strategies []RewardsCoordinator.IRewardsCoordinatorTypesStrategyAndMultiplier,
) (weights map[common.Address]*big.Int, total *big.Int) {
	w.Helper()
	weights, total = map[common.Address]*big.Int{}, new(big.Int)
	for _, account := range stakers {
		delegatedTo, err := w.delegation.DelegatedTo(nil, w.address(account))
		w.must(err)
		weight := new(big.Int)
		for _, s := range strategies {
			shares, err := w.delegation.GetWithdrawableShares(nil, w.address(account), []common.Address{s.Strategy})
			w.must(err)
			weight.Add(weight, new(big.Int).Mul(shares.WithdrawableShares[0], s.Multiplier))
		}
		if delegatedTo == operator && weight.Sign() > 0 {
			weights[w.address(account)] = weight
			total.Add(total, weight)
		}
	}
	return weights, total
}

// claim claims an account's rewards with a proof from the sidecar.
func (w *rewardsChain) claim(account int, sidecar *restaking.Sidecar) {
	w.Helper()
	_, err := w.operator(account, 0).Do(w.Context(), true, func(at *bind.CallOpts) ([]enroll.Step, error) {
		a := &restaking.Account{Deployment: w.d, Chain: w.l1.Client(), Operator: w.address(account), At: at}
		proof, err := a.ProofFromSidecar(sidecar)
		if err != nil {
			return nil, err
		}
		return a.ClaimProof(proof, restaking.ClaimOptions{Sender: a.Operator, Recipient: a.Operator})
	})
	w.must(err)
}
