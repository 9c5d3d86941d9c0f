package bridge

import (
	"errors"
	"math/big"
	"strings"
	"testing"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/app/txplan"
	"github.com/espresso-avs/espresso/rollup"
)

func TestSession(t *testing.T) {
	t.Parallel()
	chain := newChain(t)
	current, released := newWorld(t, chain, false), newWorld(t, chain, true)
	t.Run("Withdraw rejects what the contract cannot pay", func(t *testing.T) {
		withdrawTooMuch(t, current)
		withdrawTooMuch(t, released)
	})
	t.Run("a withdrawal is found on a node that limits log queries", func(t *testing.T) { findOldExit(t, current) })
	t.Run("a withdrawal uses the newest settled root", func(t *testing.T) { chooseRoot(t, released) })
	t.Run("the attesters of the Rollup contract are fixed", func(t *testing.T) {
		if err := released.session(0).Activate(t.Context()); !errors.Is(err, errFixedAttesters) {
			t.Error(err)
		}
	})
	t.Run("Recover rejects a working bridge", func(t *testing.T) {
		err := current.session(0).Recover(t.Context(), common.Address{}, Set{Attesters: []common.Address{{1}}})
		if err == nil || !strings.Contains(err.Error(), "not stalled") {
			t.Error(err)
		}
	})
	t.Run("Status shows the weights of a proposal", func(t *testing.T) { showProposal(t, current) })
	t.Run("only older contracts can lose their quorum", func(t *testing.T) { loseStake(t, current, released) })
}

func loseStake(t *testing.T, current, released *world) {
	stakeWeighted := newBridgeWorld(t, current.Fixture, stakeWeightedBridge(t), 10_000)
	current.unstake(1)
	current.unstake(2)
	for w, want := range map[*world]error{current: nil, stakeWeighted: errNoQuorum, released: errNoQuorum} {
		s := w.withdrawalSession()
		for _, err := range []error{
			s.Deposit(t.Context(), common.Address{7}, big.NewInt(params.GWei)),
			s.Withdraw(t.Context(), common.Address{0x77}, big.NewInt(params.GWei)),
		} {
			if !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
		}
	}
	current.wantWarnings("has no stake in the AVS, but keeps its vote", 1, 2)
	current.healthyRound(current.attester(1, time.Minute, ""))
}

// withdrawalSession returns a dry-run session that uses the Ethereum test chain as the rollup too. No genesis has
// initialized its Outbox contract, which therefore treats chain id 0 as Ethereum.
func (w *world) withdrawalSession() *Session {
	s := w.session(0)
	_, tx, outbox, err := bindings.DeployOutbox(w.transactor(0), w.L1.Client())
	w.mined(tx, err)
	s.Bridge.Node, s.Bridge.Outbox, s.Bridge.Status.L1Chain = w.L1.Client(), outbox, 0
	s.OnL1.Sender = nil
	s.OnRollup = txplan.Account{Chain: w.L1.Client(), Address: s.Signer.Address}
	return s
}

func withdrawTooMuch(t *testing.T, w *world) {
	s := w.withdrawalSession()
	check := func(to common.Address, tenths int64, want string) {
		t.Helper()
		err := s.Withdraw(t.Context(), to, big.NewInt(tenths*(params.Ether/10)))
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("withdrawing %d tenths of an ETH returns %v, want %q", tenths, err, want)
		}
	}
	user := common.Address{0x77}
	check(user, 20, "")
	check(user, 21, "holds 2 ETH")
	check(w.Deployment.LightClient, 1, "rejects ETH")
	check(w.contract.address, 1, "bridge contract")
	check(common.Address{}, 1, "zero address")
	// Queue two withdrawals. The contract holds too little to pay 5 ETH, so only the second reduces the available
	// balance.
	for _, ether := range []int64{5, 1} {
		opts := w.transactor(0)
		opts.Value = big.NewInt(ether * params.Ether)
		w.mined(s.Bridge.Outbox.Send(opts, new(big.Int), user))
	}
	check(user, 10, "")
	check(user, 11, "of which 1 ETH")
}

func findOldExit(t *testing.T, w *world) {
	address, tx, outbox, err := bindings.DeployOutbox(w.transactor(0), w.L1.Client())
	w.mined(tx, err)
	opts := w.transactor(0)
	opts.Value = big.NewInt(params.GWei)
	tx, err = outbox.Send(opts, new(big.Int), opts.From)
	ok(t, err)
	want := devl1test.Mined(t, w.L1, tx).BlockNumber.Uint64()
	w.Mine(t, 80)
	node, err := ethclient.Dial(rpctest.New(t, w.L1.HTTP(), rpctest.Behaviour{LogBlocks: 64}).URL)
	ok(t, err)
	defer node.Close()
	b := &rollup.Bridge{Node: node}
	b.Outbox, err = bindings.NewOutbox(address, node)
	ok(t, err)
	if got, err := b.LeftIn(t.Context(), new(big.Int)); err != nil || got != want {
		t.Errorf("found block %d, want %d (%v)", got, want, err)
	}
}

func chooseRoot(t *testing.T, w *world) {
	for _, number := range []uint64{5, 6, 7, 8} {
		if number == 7 {
			w.Mine(t, testExitDelay)
		}
		w.attestDirectly(number, common.Hash{1}, 1, 2, 3)
	}
	b := w.session(0).Bridge
	// The roots of blocks 5 and 6 have settled, so withdrawals can use them. Those of 7 and 8 are still in their
	// waiting period, which ends first for 7.
	for block, want := range map[uint64]uint64{5: 6, 7: 7} {
		if got, _, err := b.Accepted(t.Context(), block); err != nil || got != want {
			t.Errorf("a withdrawal in block %d uses block %d, want %d (%v)", block, got, want, err)
		}
	}
}

// Voters choose only the addresses of the new attesters, not their weight caps. The status must therefore show the
// caps, so that voters can check them before the veto period ends.
func showProposal(t *testing.T, w *world) {
	attesters, err := w.contract.shared.Attesters(at(t.Context()))
	ok(t, err)
	for account := 1; account <= 4; account++ {
		s := w.session(account)
		ok(t, s.Vote(t.Context(), s.Signer.Address, Set{Attesters: attesters}))
	}
	status, err := w.contract.Status(t.Context())
	ok(t, err)
	if p := status.Proposal; p == nil || len(p.Caps) != 4 || p.Caps[3] != status.Attesters[0].Cap ||
		p.Share(3) != 0.25 {
		t.Errorf("the proposal is %+v, want four equal caps", p)
	}
}

// unstake queues the withdrawal of an operator's whole stake.
func (w *world) unstake(account int) {
	manager, err := DelegationManager.NewDelegationManager(w.Deployment.DelegationManager, w.L1.Client())
	ok(w.t, err)
	opts := w.transactor(account)
	strategies, shares, err := manager.GetDepositedShares(at(w.t.Context()), opts.From)
	ok(w.t, err)
	w.mined(manager.QueueWithdrawals(opts, []DelegationManager.IDelegationManagerTypesQueuedWithdrawalParams{
		{Strategies: strategies, DepositShares: shares}}))
}
