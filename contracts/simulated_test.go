package contracts_test

import (
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/sim"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testsize"
	"github.com/espresso-avs/espresso/slashing/evidence"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// This tests the slashing of forks from end to end. More than f operators fork the real consensus protocol in
// the simulator, using the keys that they registered on L1. From the merged messages that honest operators received,
// the contract must slash all offenders and no other operator.
func TestSlasherSlashesSimulatedForks(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	cfg := sim.Config{Operators: c.simOperators(), Domain: w.domain, Twins: []avs.OperatorIndex{0, 1}, ChaosMs: 30_000,
		Blocks: 3,
		// Without a leader, consensus picks a proposal with a common coin, whose value normally depends on the
		// operators' keys. The test uses a coin that does not, so that it can find a schedule with placeholder
		// signatures and replay it with real ones.
		UndealtCoins: true}
	guilty := avs.NewBitmap(cfg.Twins...) // The simulator uses the stake table's indexes.
	want := 10
	if !testsize.Full() {
		want = 2
	}
	forks, seed := 0, uint64(0)
	var last bindings.CasesCase
	for ; forks < want && seed < 2000; seed++ {
		found, err := sim.Run(cfg, seed)
		must(t, err)
		if !found.Fork {
			continue
		}
		forks++
		merged := c.replay(cfg, found)
		convicted := c.slashIndividually(merged, guilty)
		verdicts := c.proveCases(merged, guilty)
		for _, v := range verdicts {
			for _, i := range calldata.Guilty(v) {
				convicted = convicted.With(i)
			}
		}
		if !slices.Equal(convicted, guilty) {
			t.Fatalf("seed %d: slashed %v of %v", seed, convicted, guilty)
		}
		if len(verdicts) > 0 {
			last = verdicts[0]
		}
	}
	if forks < want {
		t.Fatalf("%d forks in %d schedules", forks, seed)
	}
	t.Logf("%d forks in %d schedules", forks, seed)
	tx, err := w.execute(c, last, calldata.Guilty(last)...)
	w.sent("execution", tx, err)
	named := avs.NewBitmap(calldata.Guilty(last)...)
	for i := range avs.OperatorIndex(c.table.N()) {
		if slashed := w.magnitudes(c.operator(i))[0] < 5e17; slashed != named.Has(i) {
			t.Errorf("operator %d slashed: %t", i, slashed)
		}
	}
}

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

// replay reruns a simulation that forked with placeholder signatures, this time with real ones. It returns the messages
// that the honest operators received.
func (c *chain) replay(cfg sim.Config, found sim.Result) *evidence.Transcript {
	t := c.w.t
	t.Helper()
	merged := evidence.NewTranscript(c.w.domain, func(e avs.Epoch) (*committee.Committee, error) {
		return c.of(e), nil
	})
	cfg.RealKeys = true
	cfg.Heard = func(m avs.Message) {
		if m.Kind() != avs.KindCoinShare { // All shares of one common coin sign the same message, so none conflict.
			must(t, merged.Add(m))
		}
	}
	cfg.Final = func(f *avs.Checkpoint) { must(t, merged.AddCheckpoint(f)) }
	again, err := sim.Run(cfg, found.Seed)
	must(t, err)
	if again.Trace != found.Trace || again.Violation != found.Violation {
		t.Fatalf("seed %d goes another way with real signatures: %s, then %s", found.Seed, found.Violation,
			again.Violation)
	}
	return merged
}

// slashIndividually submits all evidence against single operators, and returns the offenders. It checks that the
// contract agrees, and that no honest operator is accused.
func (c *chain) slashIndividually(merged *evidence.Transcript, guilty avs.Bitmap) (convicted avs.Bitmap) {
	t := c.w.t
	t.Helper()
	cases, err := merged.Cases(0)
	must(t, err)
	for _, e := range cases {
		if !guilty.Has(e.Operator) {
			t.Fatalf("the honest operator %d is accused of %s at %s", e.Operator, e.Kind, e.Slot())
		}
		if convicted.Has(e.Operator) || !e.Provable() {
			continue
		}
		call, err := slasher.Calldata(c.w.domain, c.table, e)
		must(t, err)
		if err := slasher.SimulateCall(t.Context(), c.w.client, slasher.Contracts{Slasher: c.w.slasherAt},
			call); err != nil {
			t.Fatalf("%s of operator %d at %s: %v", e.Kind, e.Operator, e.Slot(), err)
		}
		convicted = convicted.With(e.Operator)
	}
	return convicted
}

// proveCases submits and returns the offenses that certificates prove against several operators at once, escalating
// them to forks if both branches have a finality proof. It checks that the offenders of each can be slashed.
func (c *chain) proveCases(merged *evidence.Transcript, guilty avs.Bitmap) (verdicts []bindings.CasesCase) {
	t := c.w.t
	t.Helper()
	joints, err := merged.Joints(0)
	must(t, err)
	for _, j := range joints {
		if !j.Provable() {
			continue // L1 does not slash this offense while consensus runs without a leader.
		}
		tx, err := c.proveJoint(j)
		verdict := c.w.proven(c.w.sent("certificates", tx, err))
		if j.Branches != nil {
			a, b := c.w.finals(c, &j.Branches[0].Checkpoint, &j.Branches[1].Checkpoint)
			tx, err = c.w.slasher.ProveFork(c.w.owner, verdict, a, b)
			verdict = c.w.proven(c.w.sent("fork", tx, err))
		}
		for _, i := range calldata.Guilty(verdict) {
			if !guilty.Has(i) {
				t.Fatalf("the honest operator %d is in a case of %s", i, j.Kind())
			}
		}
		call := calldata.Execute(verdict, c.table, calldata.Guilty(verdict))
		dry := *c.w.owner
		dry.NoSend = true // Gas estimation is enough to execute the call.
		if _, err := c.w.slasher.Execute(&dry, call.Case, call.Table, call.Rows, call.Proof, call.Keys); err != nil {
			t.Fatalf("execute %s: %s", j.Kind(), revertName(err))
		}
		verdicts = append(verdicts, verdict)
	}
	return verdicts
}

func (c *chain) proveJoint(j *evidence.Joint) (*types.Transaction, error) {
	qc := func(x evidence.SignedStatement) avs.QC {
		v := x.Statement.(avs.Vote)
		return avs.QC{Slot: v.Slot, Block: v.Block, Justify: v.Justify, Signers: x.Signers, Sig: x.Sig}
	}
	a := qc(j.A)
	if timeout, ok := j.B.Statement.(avs.Timeout); ok {
		call, err := calldata.LyingCertificates(c.w.domain, c.table, &a, timeout, j.B.Signers, j.B.Sig)
		must(c.w.t, err)
		return c.w.slasher.ProveLyingCertificates(c.w.owner, call.Slot, call.Vote, call.Timeout, call.Certificate,
			call.Group)
	}
	return c.w.proveCertificates(c, a, qc(j.B))
}
