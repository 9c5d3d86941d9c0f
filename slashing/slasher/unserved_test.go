package slasher_test

import (
	"bytes"
	"context"
	"fmt"
	"math/big"
	"slices"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/slashing/evidence"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// raiseAccident has operator 0 slashed for a fork of epoch 2, in a table that a root of epoch 0 names. The coalition
// supplies the rest of the third, and does not execute its own case. It only audits the table if it has to.
func (f *slasherFixture) raiseAccident(table *committee.Committee, quorum, coalition group) {
	account, err := f.L1.Signer(f.Payer())
	f.must(err)
	f.must(f.L1.Fast(true))
	mined := func(tx *gethtypes.Transaction, err error) *gethtypes.Receipt {
		f.t.Helper()
		f.must(err)
		return devl1test.Mined(f.t, f.L1, tx)
	}
	contract, err := bindings.NewEquivocationSlasher(f.Deployment.Slasher, f.L1.Client())
	f.must(err)
	address, err := contract.AUDITOR(nil)
	f.must(err)
	auditor, err := bindings.NewTableAuditorTransactor(address, f.L1.Client())
	f.must(err)
	first, err := f.Start.Committee(0)
	f.must(err)
	blocks, h := f.roots("lost", quorum, table).blocks, f.Start.Params.Root(0)
	admit, err := calldata.AdmitTable(f.Start.Domain, first, &blocks[h].Words, &blocks[h+1].Cert, table.Commitment())
	f.must(err)
	mined(auditor.AdmitTable(account, admit.Root, admit.Certificate, admit.Table))
	if part := calldata.Audit(table)[0]; table.Commitment() != first.Commitment() {
		mined(auditor.Audit(account, part.Table, part.Rows, part.Proof))
	}

	qc, raw := f.qcAt(2, 9, quorum...), bind.NewBoundContract(f.Deployment.Slasher, abi.ABI{}, nil, f.L1.Client(), nil)
	var proven []bindings.CasesCase
	for _, j := range []*evidence.Joint{f.hiding(qc, 3, coalition...), f.against(qc, 0)} {
		calls, err := slasher.JointCalldata(f.Start.Domain,
			func(types.Epoch) (*committee.Committee, error) { return table, nil }, j)
		f.must(err)
		event, err := contract.ParseCaseProven(*mined(raw.RawTransact(account, calls[0])).Logs[0])
		f.must(err)
		proven = append(proven, event.Verdict)
	}
	weigh := calldata.Weigh(proven[0], f.Start.Domain.Digest(qc.Vote()), table, coalition)
	mined(contract.Weigh(account, weigh.Case, weigh.Vote, weigh.Table, weigh.Rows, weigh.Proof))
	mined(contract.Escalate(account, proven[1]))
	proven[1].Kind, proven[1].Slot = calldata.KindFork, bindings.Slot{Epoch: 2}
	x := calldata.Execute(proven[1], table, group{0})
	mined(contract.Execute(account, x.Case, x.Table, x.Rows, x.Proof, x.Keys))
	f.must(f.L1.Fast(false))
}

// The table of the losing root differs from that of the nodes by one unit of weight.
func TestSlasherCompletesForkInTableOfLosingRoot(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 7, EpochBlocks: 16, Window: 200}))
	used, lost := w.reweighed(100, 100, 100, 100, 100, 100, 100), w.reweighed(100, 100, 100, 100, 100, 100, 101)
	quorum := group{0, 1, 2, 3, 4}
	full := w.magnitude(0)
	w.raiseAccident(lost, quorum, group{1, 2, 3})
	w.tables = []operatorapi.TableSource{fixedTable{used}}
	w.open(withoutReward, w.roots("honest", quorum, used))
	defer w.kill()
	w.until(12, func() bool { return w.magnitude(1)+w.magnitude(2)+w.magnitude(3) == 0 })
	w.wantLeft(full, 0, 0, 0, 0, 100, 100, 100)
	if err := w.s.Health(); strings.Contains(fmt.Sprint(err), "no operator serves") {
		t.Errorf("health: %v", err)
	}
}

// forkInLosingTable returns a fixture in which operators 1 and 2 have had operator 0 slashed in a table that no node
// serves, and a function that checks that the slasher takes their stake too.
func forkInLosingTable(t *testing.T, weights ...types.Weight) (w *slasherFixture, wantSlashed func()) {
	testsize.Slow(t)
	w = newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, EpochBlocks: 16, Window: 200}))
	full := w.magnitude(0)
	w.raiseAccident(w.reweighed(weights...), group{0, 1, 2}, group{1, 2})
	return w, func() {
		t.Helper()
		w.until(16, func() bool { return w.magnitude(1)+w.magnitude(2) == 0 })
		w.wantLeft(full, 0, 0, 0, 100)
	}
}

// The coalition posts the winning root before any slasher can react.
func TestSlasherCompletesForkAfterLightClientLearnsAnotherTable(t *testing.T) {
	w, wantSlashed := forkInLosingTable(t, 100, 100, 100, 101)
	w.announce(w.laterTable())
	w.tables = []operatorapi.TableSource{fixedTable{w.laterTable()}}
	w.open(withoutReward)
	defer w.kill()
	wantSlashed()
}

// The losing root names the light client's snapshot, which needs no audit. The coalition then replaces the snapshot.
func TestSlasherCompletesForkInTableOfReplacedSnapshot(t *testing.T) {
	w, wantSlashed := forkInLosingTable(t)
	light, err := bindings.NewLightClientTransactor(w.Deployment.LightClient, w.L1.Client())
	w.must(err)
	account, err := w.L1.Signer(w.Payer())
	w.must(err)
	var operators []common.Address
	for _, m := range w.Start.Table {
		operators = append(operators, common.Address(m.Operator))
	}
	w.must(w.L1.Fast(true))
	tx, err := light.Snapshot(account, operators)
	w.must(err)
	devl1test.Mined(t, w.L1, tx)
	w.must(w.L1.Fast(false))
	w.open(withoutReward)
	defer w.kill()
	wantSlashed()
}

// sparseL1 hides the logs of one contract, and reports that one operator has removed its key from EigenLayer.
type sparseL1 struct {
	slasher.L1
	silent, keyless common.Address
}

func (s *sparseL1) FilterLogs(ctx context.Context, q ethereum.FilterQuery) ([]gethtypes.Log, error) {
	logs, err := s.L1.FilterLogs(ctx, q)
	return slices.DeleteFunc(logs, func(l gethtypes.Log) bool { return l.Address == s.silent }), err
}

func (s *sparseL1) CallContract(ctx context.Context, call ethereum.CallMsg, at *big.Int) ([]byte, error) {
	selector := crypto.Keccak256([]byte("getBN254Key((address,uint32),address)"))[:4]
	if bytes.HasPrefix(call.Data, selector) && bytes.HasSuffix(call.Data, s.keyless[:]) {
		return make([]byte, 6*32), nil
	}
	return s.L1.CallContract(ctx, call, at)
}

// No node serves any table, so all keys come from Ethereum.
func TestSlasherReportsForkUntilItCanRebuildTheTable(t *testing.T) {
	w, wantSlashed := forkInLosingTable(t, 100, 100, 100, 101)
	contract, err := bindings.NewEquivocationSlasher(w.Deployment.Slasher, w.L1.Client())
	w.must(err)
	l1 := &sparseL1{L1: w.L1.Client(), keyless: common.Address(w.Start.Table[1].Operator)}
	l1.silent, err = contract.AUDITOR(nil)
	w.must(err)
	w.l1 = l1
	w.open(withoutReward)
	defer w.kill()
	reported := func() bool { return strings.Contains(fmt.Sprint(w.s.Health()), "no operator serves") }
	w.until(12, reported)
	l1.silent = common.Address{}
	if wantSlashed(); reported() {
		t.Errorf("health: %v", w.s.Health())
	}
}
