package slasher_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/knownfailures"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/slashing/evidence"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// raiseAccident has operator 0 slashed for a fork of epoch 2, in a table that a root of epoch 0 names. Operators 1 to 3
// supply the rest of the third, and do not execute their own case.
func (f *slasherFixture) raiseAccident(table *committee.Committee, quorum group) {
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
	part := calldata.Audit(table)[0]
	mined(auditor.Audit(account, part.Table, part.Rows, part.Proof))

	qc, raw := f.qcAt(2, 9, quorum...), bind.NewBoundContract(f.Deployment.Slasher, abi.ABI{}, nil, f.L1.Client(), nil)
	var proven []bindings.CasesCase
	for _, j := range []*evidence.Joint{f.hiding(qc, 3, 1, 2, 3), f.against(qc, 0)} {
		calls, err := slasher.JointCalldata(f.Start.Domain,
			func(types.Epoch) (*committee.Committee, error) { return table, nil }, j)
		f.must(err)
		event, err := contract.ParseCaseProven(*mined(raw.RawTransact(account, calls[0])).Logs[0])
		f.must(err)
		proven = append(proven, event.Verdict)
	}
	weigh := calldata.Weigh(proven[0], f.Start.Domain.Digest(qc.Vote()), table, group{1, 2, 3})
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
	w.raiseAccident(lost, quorum)
	w.tables = []operatorapi.TableSource{fixedTable{used}}
	w.open(withoutReward, w.roots("honest", quorum, used))
	defer w.kill()
	w.steps(12)
	if err := w.s.Health(); err == nil || !strings.Contains(err.Error(), "no operator serves") {
		t.Errorf("health: %v, want the fork in the unknown table", err)
	}
	var err error
	if left := w.magnitude(1) + w.magnitude(2) + w.magnitude(3); left != 0 {
		err = fmt.Errorf("the coalition has %d left", left)
	}
	knownfailures.Expect(t, "fork-in-unserved-table", "the coalition has", err)
}
