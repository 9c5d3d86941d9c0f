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
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/slashing/evidence"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// This tests the slashing of forks from end to end. Half of the operators fork the real consensus protocol in the
// simulator, using the keys that they registered on L1. From the merged messages that honest operators received, the
// contract must slash all offenders and no other operator.
func TestSlasherSlashesSimulatedForks(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	random := sim.Config{Operators: c.simOperators(), Twins: []avs.OperatorIndex{0, 1}, ChaosMs: 30_000, Blocks: 3,
		Protocol: avs.ProtocolElected}
	leaderless := random
	leaderless.Drop = func(d sim.Delivery) bool {
		p, ok := d.Message.(*avs.ProposalMsg)
		return ok && p.Block.Slot.Era.Steady()
	}
	s := &forkSlasher{chain: c, guilty: avs.NewBitmap(random.Twins...), proven: map[avs.Hash]bindings.CasesCase{}}
	s.slashForks("random", random)
	s.slashForks("leaderless", leaderless)
	s.hidden = nil
	s.slashForks("scripted", sim.FallbackFork(random.Operators))
	if len(s.hidden) == 0 {
		t.Fatal("no fork of a fallback block was proven with timeouts that hide the elected lane")
	}
	for _, verdict := range s.hidden {
		for _, i := range calldata.Guilty(verdict) {
			if w.magnitudes(c.operator(i))[0] > 0 {
				tx, err := w.execute(c, verdict, i)
				w.sent("execution", tx, err)
			}
		}
	}
	for i := range avs.OperatorIndex(c.table.N()) {
		if left := w.magnitudes(c.operator(i))[0]; s.guilty.Has(i) && left != 0 || !s.guilty.Has(i) && left != 5e17 {
			t.Errorf("operator %d has %d left", i, left)
		}
	}
}

// forkSlasher proves simulated forks to the contract. It only simulates the slashes, so that the offenders still have
// stake for the next fork.
type forkSlasher struct {
	*chain
	guilty avs.Bitmap                      // The simulator uses the stake table's indexes.
	proven map[avs.Hash]bindings.CasesCase // By the hash of the calldata, because two runs can give the same proof.
	hidden []bindings.CasesCase            // The forks of a fallback block whose offense is to hide the elected lane.
}

// slashForks runs schedules until enough of them have forked, and checks every fork. SIM_FORKS sets their number.
func (s *forkSlasher) slashForks(name string, cfg sim.Config) {
	t := s.w.t
	// A dealt coin depends on the operators' keys. Without one, the test can find a schedule with placeholder
	// signatures and replay it with real ones.
	cfg.Domain, cfg.UndealtCoins, cfg.AfterForkMs = s.w.domain, true, 500
	want := testsize.Of(t, "SIM_FORKS", 10, 1)
	var forks, escalated, seed uint64
	for ; forks < want && seed < 500*want; seed++ {
		found, err := sim.Run(cfg, seed)
		must(t, err)
		if !found.Fork {
			continue
		}
		forks++
		merged, seen := s.replay(cfg, found)
		individually := s.slashIndividually(merged, s.guilty)
		convicted, forked := s.proveCases(merged)
		conflict, provable := seen.conflict()
		t.Logf("%s, seed %d: two final blocks %t, both provable %t", name, seed, conflict, provable)
		if provable && !forked {
			t.Fatalf("%s, seed %d: the offenses were not escalated to a fork", name, seed)
		}
		if forked {
			escalated++
		} else { // A replica stopped before it finalized the second block, or no quorum has named the lane yet.
			convicted = convicted.Or(individually)
		}
		if !slices.Equal(convicted, s.guilty) {
			t.Fatalf("%s, seed %d: slashed %v of %v", name, seed, convicted, s.guilty)
		}
	}
	if forks < want {
		t.Fatalf("%s: %d forks in %d schedules", name, forks, seed)
	}
	t.Logf("%s: %d forks in %d schedules, of which %d cost the entire allocation", name, forks, seed, escalated)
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

// commits records what honest replicas have finalized, independently of package evidence.
type commits struct {
	chains [][]avs.Hash
	slots  []avs.Slot // The slot of the certificate that commits each chain.
	era    avs.Era    // The latest era of a relayed timeout certificate.
}

// conflict reports whether two chains differ, and whether both commits are steady or precede a timeout certificate.
func (c *commits) conflict() (found, provable bool) {
	named := func(i int) bool { return c.slots[i].Lane == 0 || c.slots[i].Era < c.era }
	for i, a := range c.chains {
		for k, b := range c.chains[:i] {
			if top := min(len(a), len(b)) - 1; a[top] != b[top] {
				found, provable = true, provable || named(i) && named(k)
			}
		}
	}
	return found, provable
}

// replay reruns a simulation that forked with placeholder signatures, this time with real ones. It returns the messages
// that the honest operators received, and their commits.
func (c *chain) replay(cfg sim.Config, found sim.Result) (*evidence.Transcript, *commits) {
	t := c.w.t
	t.Helper()
	merged := evidence.NewTranscript(c.w.domain, c.tableOf)
	cfg.RealKeys = true
	seen := &commits{}
	cfg.Heard = func(m avs.Message) {
		if tc, ok := m.(*avs.TCMsg); ok {
			seen.era = max(seen.era, tc.Era)
		}
		if m.Kind() != avs.KindCoinShare { // All shares of one common coin sign the same message, so none conflict.
			must(t, merged.Add(m))
		}
	}
	steady := map[avs.Hash]bool{} // The blocks whose proof of finality needs no elected lane.
	cfg.Committed = func(hashes []avs.Hash, f *avs.Checkpoint) {
		must(t, merged.AddCheckpoint(f))
		seen.chains, seen.slots = append(seen.chains, hashes), append(seen.slots, f.Cert.Slot)
		top := f.Parent.Height
		steady[hashes[top]] = steady[hashes[top]] || f.Cert.Slot.Lane == 0
		for h := top - 1; h > 0 && !steady[hashes[h]]; h-- {
			must(t, merged.AddFinal(0, evidence.Branch{Checkpoint: *f, Height: h, Block: hashes[h],
				Path: avs.TreeProof(hashes[:top], uint64(h))}))
		}
	}
	again, err := sim.Run(cfg, found.Seed)
	must(t, err)
	if again.Trace != found.Trace || again.Violation != found.Violation {
		t.Fatalf("seed %d goes another way with real signatures: %s, then %s", found.Seed, found.Violation,
			again.Violation)
	}
	return merged, seen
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

// proveCases submits the offenses that certificates prove, and returns the operators that the contract would slash for
// them. forked is true if the contract has accepted them as a fork.
func (s *forkSlasher) proveCases(merged *evidence.Transcript) (convicted avs.Bitmap, forked bool) {
	t := s.w.t
	t.Helper()
	joints, err := merged.Joints(0)
	must(t, err)
	for _, j := range joints {
		verdict := s.prove(j)
		forked = verdict.Kind == calldata.KindFork
		if j.HasFallbackCommit() && j.Offence() == evidence.LyingTimeout {
			s.hidden = append(s.hidden, verdict)
		}
		for _, i := range calldata.Guilty(verdict) {
			call := calldata.Execute(verdict, s.table, []avs.OperatorIndex{i})
			dry := *s.w.owner
			dry.NoSend = true // Gas estimation is enough to execute the call.
			_, err := s.w.slasher.Execute(&dry, call.Case, call.Table, call.Rows, call.Proof, call.Keys)
			if err != nil {
				t.Fatalf("execute %s: %s", j.Kind(), revertName(err))
			}
			convicted = convicted.With(i)
		}
	}
	return convicted, forked
}

// prove sends the calls that the slasher service would send for the evidence after storing it.
func (s *forkSlasher) prove(j *evidence.Joint) (verdict bindings.CasesCase) {
	stored, err := evidence.DecodeJoint(j.Encode())
	must(s.w.t, err)
	calls, err := slasher.JointCalldata(s.w.domain, s.tableOf, stored)
	must(s.w.t, err)
	contract := bind.NewBoundContract(s.w.slasherAt, abi.ABI{}, s.w.client, s.w.client, s.w.client)
	for _, data := range calls {
		if _, known := s.proven[avs.Keccak(data)]; !known {
			tx, err := contract.RawTransact(s.w.owner, data)
			s.proven[avs.Keccak(data)] = s.w.proven(s.w.sent(j.Kind().String(), tx, err))
		}
		verdict = s.proven[avs.Keccak(data)]
	}
	return verdict
}
