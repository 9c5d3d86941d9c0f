package contracts_test

import (
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/sim"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/evidencesource/branches"
	"github.com/espresso-avs/espresso/internal/testutil/simfork"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/slashing/evidence"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// This tests the slashing of forks from end to end. Operators with more than a third of the stake, but no quorum, fork
// the real consensus protocol in the simulator with the keys that they registered on L1. The certificates in the honest
// operators' stores must cost more than a third of the stake everything, and the honest operators nothing. The light
// client receives no checkpoint, so the tables after epoch 1 must come from certified roots.
func TestSlasherSlashesSimulatedForks(t *testing.T) {
	for name, stakes := range map[string][]int64{"equal": {100, 100, 100, 100}, "unequal": {300, 200, 100, 230, 170}} {
		w, c := startedChain(t, stakes...)
		// The last two operators are honest, and each of them completes a quorum with the others.
		operators, twins := c.simOperators(), c.rowsOfFirst(len(stakes)-2)
		scenarios := simfork.Scenarios(operators, twins...)
		if name == "equal" {
			scripted := sim.FallbackFork(operators)
			scripted.UndealtCoins, scripted.AfterForkMs = true, 500
			scenarios["hidden lane"] = scripted
		} else {
			delete(scenarios, "fallback over gossip") // Few of its long runs fork with these stakes.
		}
		for scenario, cfg := range scenarios {
			cfg.Domain = w.domain
			t.Run(name+"/"+scenario, func(t *testing.T) {
				if cfg.EpochBlocks > 0 || cfg.HubsFrom > 0 || name == "unequal" {
					testsize.Slow(t)
				}
				t.Parallel()
				simfork.EachFork(t, cfg, func(t *testing.T, run *simfork.Run) { slashSimulated(t, stakes, cfg, run) })
			})
		}
	}
}

// slashSimulated submits the evidence of a fork to a new deployment.
func slashSimulated(t *testing.T, stakes []int64, cfg sim.Config, run *simfork.Run) {
	twins := avs.NewBitmap(cfg.Twins...)
	for _, fork := range run.Evidence(t) {
		w, c := startedChain(t, stakes...)
		c.admitTables(run.Tips(t), fork.Epoch)
		if cfg.EpochBlocks == 0 { // With epochs, the schedule depends on the signatures, which seed the beacon.
			c.checkAccusations(c.replay(cfg, run), twins)
		}
		c.slashFork(fork)
		var slashed avs.Weight
		for i := range avs.OperatorIndex(c.table.N()) {
			switch left := w.magnitudes(c.operator(i))[0]; {
			case left == 0 && twins.Has(i):
				slashed += c.table.Member(i).Weight
			case left != 5e17:
				t.Errorf("operator %d has %d left, and the offenders are %v", i, left, cfg.Twins)
			}
		}
		if 3*slashed <= c.table.Total() {
			t.Errorf("a fork in epoch %d cost weight %d of %d: %s", fork.Epoch, slashed, c.table.Total(), run.Violation)
		}
	}
}

// rowsOfFirst returns the stake table rows of the first n operators that registered.
func (c *chain) rowsOfFirst(n int) (rows []avs.OperatorIndex) {
	for k := range n {
		i, _ := c.table.Index(avs.Address(signer(c.w.t, c.w.l1, k+1).From))
		rows = append(rows, i)
	}
	return rows
}

func (c *chain) tableOf(e avs.Epoch) (*committee.Committee, error) { return c.of(e), nil }

// simOperators returns the chain's operators for the simulator, in the order of the stake table.
func (c *chain) simOperators() *sim.Operators {
	var members []committee.Member
	var keys []*bls.SecretKey
	for i := range avs.OperatorIndex(c.table.N()) {
		m := c.table.Member(i)
		members, keys = append(members, m), append(keys, c.signer[m.Operator])
	}
	out, err := sim.OperatorsFrom(members, keys)
	must(c.w.t, err)
	return out
}

// admitTables gives the contract the stake tables up to an epoch, from the roots in the longest chain. The simulated
// stakes never change.
func (c *chain) admitTables(tips []branches.Tip, last avs.Epoch) {
	t := c.w.t
	longest := slices.MaxFunc(tips, func(a, b branches.Tip) int { return int(a.Height) - int(b.Height) })
	for e := avs.Epoch(2); e <= last; e++ {
		root, err := longest.Block(t.Context(), params.Root(e-2))
		must(t, err)
		child, err := longest.Block(t.Context(), root.Height+1)
		must(t, err)
		qc := c.signedQC(child.Cert)
		call, err := calldata.AdmitTable(c.w.domain, c.of(e-2), &root.Words, &qc, c.table.Commitment())
		must(t, err)
		tx, err := c.w.auditor().AdmitTable(c.w.owner, call.Root, call.Certificate, call.Table)
		c.w.sent("admission", tx, err)
		c.later[e] = c.table.WithEpoch(e, c.table.Seed())
	}
}

// replay reruns a schedule with real signatures, and returns the messages that the honest operators received.
func (c *chain) replay(cfg sim.Config, found *simfork.Run) *evidence.Transcript {
	t, merged := c.w.t, evidence.NewTranscript(c.w.domain, c.tableOf)
	cfg.RealKeys, cfg.Heard = true, func(m avs.Message) {
		switch m.Kind() {
		case avs.KindCoinShare, avs.KindTosses: // All shares of one coin sign the same message, so none conflict.
		case avs.KindSum, avs.KindGroupVotes, avs.KindTimeoutPart: // An aggregate only counts as part of a certificate.
		default:
			must(t, merged.Add(m))
		}
	}
	if again := simfork.Simulate(t, cfg, found.Seed); again.Trace != found.Trace || again.Violation != found.Violation {
		t.Fatalf("the schedule differs with real signatures: %s, then %s", found.Violation, again.Violation)
	}
	return merged
}

// checkAccusations checks that the messages of epoch 0 accuse no honest operator, and that the contract would accept
// the evidence against each single offender.
func (c *chain) checkAccusations(merged *evidence.Transcript, twins avs.Bitmap) {
	t := c.w.t
	cases, err := merged.Cases(0)
	must(t, err)
	var checked avs.Bitmap
	for _, e := range cases {
		if !twins.Has(e.Operator) {
			t.Fatalf("the honest operator %d is accused of %s at %s", e.Operator, e.Kind, e.Slot())
		}
		if checked.Has(e.Operator) || !e.Provable() {
			continue
		}
		call, err := slasher.Calldata(c.w.domain, c.table, e)
		must(t, err)
		err = slasher.SimulateCall(t.Context(), c.w.client, slasher.Contracts{Slasher: c.w.slasherAt}, call)
		if err != nil {
			t.Fatalf("%s of operator %d at %s: %v", e.Kind, e.Operator, e.Slot(), err)
		}
		checked = checked.With(e.Operator)
	}
}

// slashFork sends the calls that the slasher service sends for the certificates of a fork: the proofs, the weights that
// they do not show, the escalations and the executions.
func (c *chain) slashFork(fork branches.Fork) {
	t, w := c.w.t, c.w
	transcript := evidence.NewTranscript(w.domain, c.tableOf)
	for _, m := range fork.Certificates {
		if m = c.signedCertificates(m); m != nil {
			must(t, transcript.Add(m))
		}
	}
	joints, err := transcript.Forks(fork.Epoch)
	must(t, err)
	var escalations [][]byte
	for _, j := range joints {
		stored, err := evidence.DecodeJoint(j.Encode())
		must(t, err)
		calls, err := slasher.JointCalldata(w.domain, c.tableOf, stored)
		must(t, err)
		c.weighOffenders(w.proveRaw(calls[0]), j)
		escalations = append(escalations, calls[1])
	}
	var slashed avs.Bitmap
	for _, call := range escalations {
		verdict := w.proveRaw(call)
		if rest := slices.DeleteFunc(calldata.Guilty(verdict), slashed.Has); len(rest) > 0 {
			tx, err := w.execute(c, verdict, rest...)
			w.sent("execution", tx, err)
			slashed = slashed.Or(avs.NewBitmap(rest...))
		}
	}
}

// signedCertificates returns a copy of a message with real signatures instead of the simulator's placeholders, which
// honest replicas have verified. It returns nil for the message of a single operator.
func (c *chain) signedCertificates(m avs.Message) avs.Message {
	switch m := m.(type) {
	case *avs.QCMsg:
		return &avs.QCMsg{QC: c.signedQC(m.QC)}
	case *avs.HandOverMsg:
		h := *m
		h.HandOver.First, h.HandOver.Second = c.signedQC(h.HandOver.First), c.signedQC(h.HandOver.Second)
		return &h
	case *avs.TCMsg:
		tc := m.TC
		tc.Highest, tc.Groups = c.signedQC(tc.Highest), slices.Clone(tc.Groups)
		for i := range tc.Groups {
			tc.Groups[i].Sig = c.signatureOf(tc.Groups[i].Signers, tc.Timeout(&tc.Groups[i]))
		}
		return &avs.TCMsg{TC: tc}
	}
	return nil
}

func (c *chain) signedQC(q avs.QC) avs.QC {
	if !q.Slot.IsHandOver() {
		q.Sig = c.signatureOf(q.Signers, q.Vote())
	}
	return q
}

func (c *chain) signatureOf(signers avs.Bitmap, s avs.Statement) avs.Signature {
	var absent []avs.OperatorIndex
	for i := range avs.OperatorIndex(c.table.N()) {
		if !signers.Has(i) {
			absent = append(absent, i)
		}
	}
	_, sig := c.sign(c.table, s, absent...)
	return sig
}

// weighOffenders counts the offenders of a proven case against each of its QCs that is not yet contradicted.
func (c *chain) weighOffenders(verdict bindings.CasesCase, j *evidence.Joint) {
	w, table := c.w, c.of(j.Epoch())
	for _, vote := range j.QuorumVotes(w.domain, table) {
		done, err := w.slasher.Contradicted(w.call(), verdict.Table, vote)
		if must(w.t, err); !done {
			call := calldata.Weigh(verdict, vote, table, calldata.Guilty(verdict))
			tx, err := w.slasher.Weigh(w.owner, call.Case, call.Vote, call.Table, call.Rows, call.Proof)
			w.sent("weighing", tx, err)
		}
	}
}

// proveRaw sends a call to the slasher, and returns the case that it has proven.
func (w *fixture) proveRaw(data []byte) bindings.CasesCase {
	contract := bind.NewBoundContract(w.slasherAt, abi.ABI{}, w.client, w.client, w.client)
	tx, err := contract.RawTransact(w.owner, data)
	return w.proven(w.sent("proof", tx, err))
}
