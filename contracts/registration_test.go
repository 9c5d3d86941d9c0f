package contracts_test

import (
	"math/big"
	"strings"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/PermissionController"

	"github.com/espresso-avs/espresso/contracts/bindings"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

func TestAVSRegistersWithEigenLayer(t *testing.T) {
	w := newFixture(t, 2)
	slasher, err := w.allocation.GetSlasher(w.call(), w.setZero())
	if err != nil || slasher != w.slasherAt {
		t.Errorf("slasher %s, %v, want %s", slasher, err, w.slasherAt)
	}
	registrar, err := w.allocation.GetAVSRegistrar(w.call(), w.avsAt)
	if err != nil || registrar != w.avsAt {
		t.Errorf("registrar %s, %v, want the AVS", registrar, err)
	}
	curve, err := w.keys.GetOperatorSetCurveType(w.call(), KeyRegistrar.OperatorSet(w.setZero()))
	if err != nil || curve != 2 {
		t.Errorf("curve %d, %v, want BN254", curve, err)
	}
	separator, err := w.slasher.DOMAIN(w.call())
	if err != nil || separator != w.domain.Separator() {
		t.Errorf("slasher's domain %x, %v, want %s", separator, err, w.domain.Separator())
	}
	tx, err := w.avs.Initialize(w.owner, bindings.EspressoAVSSettings{})
	w.wantRevert("InvalidInitialization", tx, err)
}

func TestAVSAdmitsOnlyEligibleOperators(t *testing.T) {
	w := newFixture(t, 1)
	poor := w.prepare(1, 1) // This allocates half a token.
	w.registerKey(poor)
	tx, err := w.join(poor, "here")
	w.wantRevert("StakeBelowMinimum", tx, err)

	op := w.prepare(2, 100)
	tx, err = w.join(op, "here")
	w.wantRevert("KeyNotRegistered", tx, err)
	w.registerKey(op)
	tx, err = w.join(op, "")
	w.wantRevert("InvalidSocket", tx, err)
	tx, err = w.join(op, strings.Repeat("x", 256))
	w.wantRevert("InvalidSocket", tx, err)
	tx, err = w.join(op, "/ip4/10.0.0.1/tcp/1")
	t.Logf("gas: join %d", w.sent("join", tx, err).GasUsed)

	tx, err = w.avs.SetCapacity(w.owner, 1)
	w.sent("set capacity", tx, err)
	late := w.prepare(3, 100)
	w.registerKey(late)
	tx, err = w.join(late, "here")
	w.wantRevert("CapacityReached", tx, err)

	if weight, err := w.avs.Weights(w.call(), addresses([]operator{op, poor})); err != nil || weight[0] != 50e9 ||
		weight[1] != 0 {
		t.Errorf("weights %v, %v: a member's half of 100 tokens, and nothing of an outsider", weight, err)
	}
	if key, err := w.avs.CurrentKey(w.call(), op.From); err != nil || key != op.key.Public().Hash() {
		t.Errorf("current key %x, %v", key, err)
	}
}

func TestAVSRejectsUnauthorizedCallers(t *testing.T) {
	w := newFixture(t, 1)
	op := w.enroll(1, 100)
	stranger := signer(t, w.l1, 40)
	tx, err := w.avs.RegisterOperator(stranger, stranger.From, w.avsAt, []uint32{0}, nil)
	w.wantRevert("NotAllocationManager", tx, err)
	tx, err = w.avs.DeregisterOperator(stranger, op.From, w.avsAt, []uint32{0})
	w.wantRevert("NotAllocationManager", tx, err)
	tx, err = w.avs.UpdateSocket(stranger, op.From, "mine now")
	w.wantRevert("NotOperator", tx, err)
	tx, err = w.avs.UpdateSocket(stranger, stranger.From, "not a member")
	w.wantRevert("NotJoined", tx, err)
	for name, call := range map[string]func() error{
		"minimum stake": func() error { _, err := w.avs.SetMinimumStake(stranger, 0); return err },
		"capacity":      func() error { _, err := w.avs.SetCapacity(stranger, 0); return err },
		"multiplier": func() error {
			_, err := w.avs.SetMultiplier(stranger, w.strategies[0],
				big.NewInt(1))
			return err
		},
		"slasher":    func() error { _, err := w.avs.UpdateSlasher(stranger, 0, stranger.From); return err },
		"strategies": func() error { _, err := w.avs.RemoveStrategies(stranger, 0, w.strategies); return err },
		"start":      func() error { _, err := w.light.Start(stranger, 0); return err },
	} {
		if got := revertName(call()); got != "OwnableUnauthorizedAccount" {
			t.Errorf("%s: %s", name, got)
		}
	}

	permission, err := PermissionController.NewPermissionController(w.core.PermissionController, w.client)
	must(t, err)
	parsed, err := bindings.EspressoAVSMetaData.GetAbi()
	must(t, err)
	tx, err = permission.SetAppointee(op.TransactOpts, op.From, stranger.From, w.avsAt,
		[4]byte(parsed.Methods["updateSocket"].ID))
	w.sent("appoint", tx, err)
	tx, err = w.avs.UpdateSocket(stranger, op.From, "/dns4/op1/tcp/1")
	w.sent("update socket by appointee", tx, err)
	if socket, err := w.avs.SocketOf(w.call(), op.From); err != nil || socket != "/dns4/op1/tcp/1" {
		t.Errorf("socket %q, %v", socket, err)
	}
}

// An operator that rejoins with a new key is only slashable for that key, and only for offenses after it rejoined.
func TestAVSAllowsRejoiningWithNewKey(t *testing.T) {
	w := newFixture(t, 1)
	op := w.enroll(1, 100)
	old := w.twoVotes(op, avs.Slot{View: 3})
	w.leave(op)
	must(t, w.l1.Mine(delay+1))
	tx, err := w.keys.DeregisterKey(op.TransactOpts, op.From, KeyRegistrar.OperatorSet(w.setZero()))
	w.sent("deregister key", tx, err)
	op.key = secret(t, 50)
	w.registerKey(op)
	tx, err = w.join(op, "back")
	w.sent("join again", tx, err)

	tx, err = w.proveVotes(w.owner, old)
	w.wantRevert("WrongKey", tx, err)
	tx, err = w.proveVotes(w.owner, w.twoVotes(op, avs.Slot{View: 3}))
	w.sent("E1 with the new key", tx, err)
}

func TestSnapshotMarksEveryMemberOnce(t *testing.T) {
	testsize.Slow(t)
	w := newFixture(t, 1)
	var all []operator
	for i := range 4 {
		all = append(all, w.enroll(i+1, 100))
	}
	outsider := w.prepare(9, 100)
	light, owner := w.light, w.owner

	tx, err := light.Start(owner, 1)
	w.wantRevert("SnapshotNotSealed", tx, err)
	tx, err = light.Snapshot(owner, nil)
	w.wantRevert("NoOperators", tx, err)
	tx, err = light.Snapshot(owner, addresses([]operator{outsider}))
	w.wantRevert("NotMember", tx, err)

	// The light client records the operators' stake in batches. A batch must not fail if another transaction has
	// already recorded one of its operators.
	marked := func(want uint32) {
		t.Helper()
		if open, err := light.OpenSnapshotState(w.call()); err != nil || open.Marked != want {
			t.Fatalf("%d members are marked, %v, want %d", open.Marked, err, want)
		}
	}
	tx, err = light.Snapshot(signer(t, w.l1, 40), addresses(all[1:2]))
	w.sent("one member", tx, err)
	tx, err = light.Snapshot(owner, addresses(append(all[:2:2], all[0], all[2])))
	w.sent("a chunk", tx, err)
	marked(3)
	tx, err = light.Snapshot(owner, addresses(all[:3]))
	w.wantRevert("AlreadyMarked", tx, err)

	// A snapshot of the operators' stake that is not completed in time starts over.
	must(t, w.l1.Mine(257))
	tx, err = light.Snapshot(signer(t, w.l1, 40), addresses(all)) // Anyone can call it.
	w.sent("everybody", tx, err)

	tx, err = light.Start(owner, 200e9+1)
	w.wantRevert("StakeTooLow", tx, err)
	must(t, w.l1.Mine(257))
	tx, err = light.Start(owner, 1)
	w.wantRevert("SnapshotExpired", tx, err)

	_, lagging := light.IsLagging(w.call(), big.NewInt(0))
	if revertName(lagging) != "NotStarted" {
		t.Errorf("isLagging before the start: %v", lagging)
	}
	table, started := w.start(all)
	if table.N() != 4 || table.Total() != 200e9 || table.Commitment() != started.Table {
		t.Errorf("table of %d members with %d, commitment %x, want %s", table.N(), table.Total(), started.Table,
			table.Commitment())
	}
	tx, err = light.Start(owner, 1)
	w.wantRevert("AlreadyStarted", tx, err)
}

// Operators without stake count as processed but get no row in the stake table, because core/committee rejects rows
// with zero weight.
func TestSnapshotOmitsMembersWithoutStake(t *testing.T) {
	w := newFixture(t, 1)
	rich, empty := w.enroll(1, 100), w.enroll(2, 100)
	tx, err := w.allocation.ModifyAllocations(empty.TransactOpts, empty.From,
		[]AllocationManager.IAllocationManagerTypesAllocateParams{
			{OperatorSet: w.setZero(), Strategies: w.strategies, NewMagnitudes: []uint64{0}},
		})
	w.sent("deallocate", tx, err)
	must(t, w.l1.Mine(delay+1))
	table, _ := w.start([]operator{empty, rich})
	if table.N() != 1 || table.Member(0).Operator != avs.Address(rich.From) {
		t.Fatalf("%d rows", table.N())
	}
	c := newChain(w, table, w.startedEvent(), []operator{rich})
	c.next()
	tx, err = w.post(c.commit())
	w.sent("checkpoint of a table with one row", tx, err)
}
