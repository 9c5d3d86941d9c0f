package contracts_test

import (
	"math/big"
	"slices"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/PermissionController"
	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/holiman/uint256"

	"github.com/espresso-avs/espresso/contracts/bindings"
)

// These are the bridge's delays, in L1 blocks. The stall delay is the time without a new state root after which
// recovery opens. It is longer than the time that an operator needs to leave.
const bridgeExitDelay, bridgeStallDelay, bridgeReplacementDelay = 10, delay + 40, 20

// testBridge is a RollupBridge with 10 ETH. The fixture's owner is its guardian, who can propose or veto a recovery.
type testBridge struct {
	*bindings.RollupBridge
	address common.Address
	shared  *bindings.Rollup // The same contract, through the binding of the older Rollup contract.
}

func (w *fixture) bridgeSettings(attesters []operator) bindings.RollupBridgeSettings {
	return bindings.RollupBridgeSettings{
		ChainId:          4242,
		Attesters:        addresses(attesters),
		Guardian:         w.owner.From,
		ExitDelay:        bridgeExitDelay,
		StallDelay:       bridgeStallDelay,
		ReplacementDelay: bridgeReplacementDelay,
	}
}

func (w *fixture) deployBridge(attesters ...operator) testBridge {
	w.t.Helper()
	address, tx, bridge, err := bindings.DeployRollupBridge(paying(w.owner, gwei(10e9)), w.client, w.avsAt,
		w.core.PermissionController, w.bridgeSettings(attesters))
	w.sent("deploy the bridge", tx, err)
	shared, err := bindings.NewRollup(address, w.client)
	must(w.t, err)
	return testBridge{RollupBridge: bridge, address: address, shared: shared}
}

// payOut has the bridge's operators attest to a rollup state with one withdrawal, and submits the withdrawal's proof.
func (w *fixture) payOut(contract *bindings.Rollup, e exit, attesters ...operator) {
	w.t.Helper()
	root, prove := w.outboxState(e)
	if !w.attest(contract, 7, root, attesters...) {
		w.t.Fatal("the root was not accepted")
	}
	must(w.t, w.l1.Mine(bridgeExitDelay))
	before, err := w.client.BalanceAt(w.t.Context(), e.to, nil)
	must(w.t, err)
	account, slot := prove(0)
	tx, err := contract.Withdraw(w.owner, new(big.Int), e.to, e.gwei, 7, account, slot)
	w.sent("withdraw", tx, err)
	tx, err = contract.Withdraw(w.owner, new(big.Int), e.to, e.gwei, 7, account, slot)
	w.wantRevert("AlreadyWithdrawn", tx, err)
	after, err := w.client.BalanceAt(w.t.Context(), e.to, nil)
	if must(w.t, err); after.Sub(after, before).Cmp(gwei(e.gwei)) != 0 {
		w.t.Errorf("the recipient received %s wei, want %d gwei", after, e.gwei)
	}
}

// The cases share one chain, and the last one makes operators leave.
func TestRollupBridge(t *testing.T) {
	w := newFixture(t, 1)
	all := []operator{w.enroll(1, 100), w.enroll(2, 100), w.enroll(3, 100), w.enroll(4, 100)}
	for _, c := range []struct {
		name string
		run  func(*fixture, []operator)
	}{
		{"rejects invalid settings", deployInvalidBridges},
		{"rejects a plain transfer from a smart account", transferFromSmartAccount},
		{"settles debts with old and new partners", payPartners},
		{"accepts an attester's appointee", attestAsAppointee},
		{"does not let one attester decide by adding stake", addStakeToOneAttester},
		{"pays withdrawals after half of the attesters have left", recoverFromDepartures},
	} {
		t.Run(c.name, func(t *testing.T) {
			w.t = t
			c.run(w, all)
		})
	}
}

func deployInvalidBridges(w *fixture, all []operator) {
	for want, spoil := range map[string]func(*bindings.RollupBridgeSettings){
		"InvalidChainId":       func(s *bindings.RollupBridgeSettings) { s.ChainId = w.l1.ChainID() },
		"InvalidDelays":        func(s *bindings.RollupBridgeSettings) { s.ReplacementDelay = s.ExitDelay },
		"MissingGuardian":      func(s *bindings.RollupBridgeSettings) { s.Guardian = common.Address{} },
		"InvalidAttesterCount": func(s *bindings.RollupBridgeSettings) { s.Attesters = nil },
		"NamedTwice":           func(s *bindings.RollupBridgeSettings) { s.Attesters[3] = s.Attesters[0] },
		"WithoutStake":         func(s *bindings.RollupBridgeSettings) { s.Attesters[3] = w.owner.From },
	} {
		settings := w.bridgeSettings(all)
		spoil(&settings)
		_, tx, _, err := bindings.DeployRollupBridge(w.owner, w.client, w.avsAt, w.core.PermissionController, settings)
		w.wantRevert(want, tx, err)
	}
}

// transferFromSmartAccount uses an account that has code through EIP-7702. To the bridge, it looks like a contract
// wallet such as a Safe.
func transferFromSmartAccount(w *fixture, all []operator) {
	bridge := w.deployBridge(all...)
	user, id := w.l1.Account(52), uint256.NewInt(w.l1.ChainID())
	auth, err := types.SignSetCode(user.Key,
		types.SetCodeAuthorization{ChainID: *id, Address: common.Address{0xaa}, Nonce: 1})
	must(w.t, err)
	tx := types.MustSignNewTx(user.Key, types.LatestSignerForChainID(id.ToBig()), &types.SetCodeTx{ChainID: id,
		GasTipCap: uint256.NewInt(1e9), GasFeeCap: uint256.NewInt(1e11), Gas: 500_000, To: common.Address{0xab},
		AuthList: []types.SetCodeAuthorization{auth}})
	w.sent("delegate", tx, w.client.SendTransaction(w.t.Context(), tx))
	sender := paying(signer(w.t, w.l1, 52), gwei(1e9))
	tx, err = bind.NewBoundContract(bridge.address, abi.ABI{}, w.client, w.client, w.client).RawTransact(sender, nil)
	w.wantRevert("NotADeposit", tx, err)
	tx, err = bridge.Deposit(sender, sender.From)
	w.sent("deposit", tx, err)
}

func payPartners(w *fixture, all []operator) {
	first, second := w.deployBridge(all[0]), w.deployBridge(all[0])
	releasedAddress, released := w.deployRollup(1, 10, all[0])
	w.payOut(first.shared, exit{second.address, 1e9}, all[0])
	w.payOut(second.shared, exit{releasedAddress, 2e9}, all[0])
	w.payOut(released, exit{first.address, 3e9}, all[0])
}

func attestAsAppointee(w *fixture, all []operator) {
	bridge := w.deployBridge(all[0])
	tx, err := bridge.Attest(w.owner, all[0].From, 1, common.Hash{1})
	w.wantRevert("NotAllowed", tx, err)
	permissions, err := PermissionController.NewPermissionController(w.core.PermissionController, w.client)
	must(w.t, err)
	parsed, err := bindings.RollupBridgeMetaData.GetAbi()
	must(w.t, err)
	tx, err = permissions.SetAppointee(all[0].TransactOpts, all[0].From, w.owner.From, bridge.address,
		[4]byte(parsed.Methods["attest"].ID))
	w.sent("appoint", tx, err)
	tx, err = bridge.Attest(w.owner, all[0].From, 1, common.Hash{1})
	w.sent("attest", tx, err)
	tx, err = bridge.Vote(w.owner, all[0].From, []common.Address{all[1].From}, w.owner.From)
	w.wantRevert("NotAllowed", tx, err) // The operator's appointee may attest to state roots, but may not vote.
}

func addStakeToOneAttester(w *fixture, all []operator) {
	before := w.deployBridge(all...)
	w.deposit(all[3].TransactOpts, 501)
	for _, bridge := range []testBridge{before, w.deployBridge(all...)} {
		if w.attest(bridge.shared, 5, common.Hash{0xba, 0xd}, all[3]) {
			w.t.Error("one attester made the bridge accept a root")
		}
		if !w.attest(bridge.shared, 5, common.Hash{1}, all[:3]...) {
			w.t.Error("one attester blocked the root of the other three")
		}
	}
}

func recoverFromDepartures(w *fixture, all []operator) {
	bridge := w.deployBridge(all...)
	w.leave(all[0])
	w.leave(all[1])
	must(w.t, w.l1.Mine(delay+1))
	tx, err := bridge.Deposit(paying(w.owner, gwei(1e9)), w.owner.From)
	w.sent("deposit before the stall", tx, err)
	if w.attest(bridge.shared, 5, common.Hash{1}, all[2:]...) {
		w.t.Fatal("half of the weight made the bridge accept a root")
	}
	next := []operator{all[2], all[3], w.enroll(5, 100), w.enroll(6, 100)}
	sorted := slices.SortedFunc(slices.Values(addresses(next)), common.Address.Cmp)
	for _, op := range all[2:] {
		tx, err = bridge.Vote(op.TransactOpts, op.From, sorted, w.owner.From)
		w.sent("vote", tx, err)
	}
	must(w.t, w.l1.Mine(bridgeStallDelay-delay))
	tx, err = bridge.Deposit(paying(w.owner, gwei(1e9)), w.owner.From)
	w.wantRevert("DepositsClosed", tx, err)
	tx, err = bridge.Recover(all[2].TransactOpts, sorted, w.owner.From)
	w.sent("recover", tx, err)
	must(w.t, w.l1.Mine(bridgeReplacementDelay))
	tx, err = bridge.Activate(w.owner, 1)
	w.sent("activate", tx, err)
	w.payOut(bridge.shared, exit{common.Address{0x77}, 2e9}, next[1:]...)
	tx, err = bridge.Deposit(paying(w.owner, gwei(1e9)), w.owner.From)
	w.t.Log("a deposit with four attesters uses", w.sent("deposit", tx, err).GasUsed, "gas")
}
