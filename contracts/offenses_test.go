package contracts_test

import (
	"math/big"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/bls"
	avs "github.com/espresso-avs/espresso/core/types"
)

// twoVotes returns evidence that an operator signed two votes for one slot.
func (w *fixture) twoVotes(op operator, slot avs.Slot) calldata.VotesCall {
	a := avs.Vote{Slot: slot, Block: avs.Keccak([]byte("one")), Justify: avs.Rank{Epoch: slot.Epoch, Era: slot.Era,
		View: slot.View - 1}}
	b := a
	b.Block = avs.Keccak([]byte("two"))
	return calldata.TwoVotes(w.domain, avs.Address(op.From), op.key.Public(), a, b, op.key.Sign(w.domain.Digest(a)),
		op.key.Sign(w.domain.Digest(b)))
}

func (w *fixture) twoProposals(op operator, slot avs.Slot) calldata.ProposalsCall {
	a, b := avs.Proposal{Slot: slot, Block: avs.Keccak([]byte("one"))},
		avs.Proposal{Slot: slot, Block: avs.Keccak([]byte("two"))}
	return calldata.TwoProposals(w.domain, avs.Address(op.From), op.key.Public(), a, b, op.key.Sign(w.domain.Digest(a)),
		op.key.Sign(w.domain.Digest(b)))
}

func (w *fixture) proveVotes(by *bind.TransactOpts, c calldata.VotesCall) (*types.Transaction, error) {
	return withMargin(by, func(o *bind.TransactOpts) (*types.Transaction, error) {
		return w.slasher.ProveVotes(o, c.Operator, c.Slot, c.A, c.B, c.Proof)
	})
}

func (w *fixture) proveProposals(by *bind.TransactOpts, c calldata.ProposalsCall) (*types.Transaction, error) {
	return withMargin(by, func(o *bind.TransactOpts) (*types.Transaction, error) {
		return w.slasher.ProveProposals(o, c.Operator, c.Slot, c.A, c.B, c.Proof)
	})
}

// withMargin sends a transaction with 50% more gas than estimated. eth_estimateGas runs in the head block. If the
// operator was slashed in that block, the estimate only overwrites EigenLayer's history entries, while the real
// transaction has to add new ones.
func withMargin(by *bind.TransactOpts,
	call func(*bind.TransactOpts) (*types.Transaction, error)) (*types.Transaction, error) {
	dry := *by
	dry.NoSend = true
	tx, err := call(&dry)
	if err != nil {
		return nil, err
	}
	real := *by
	real.GasLimit = tx.Gas() * 3 / 2
	return call(&real)
}

// magnitudes returns the operator's current allocation to operator set 0 in each strategy.
func (w *fixture) magnitudes(op operator) (out []uint64) {
	w.t.Helper()
	for _, s := range w.strategies {
		a, err := w.allocation.GetAllocation(w.call(), op.From, w.setZero(), s)
		must(w.t, err)
		out = append(out, a.CurrentMagnitude)
	}
	return out
}

func (w *fixture) wantMagnitudes(op operator, want uint64) {
	w.t.Helper()
	for k, got := range w.magnitudes(op) {
		if got != want {
			w.t.Errorf("allocation %d is %d, want %d", k, got, want)
		}
	}
}

func TestSlasherSlashesEquivocation(t *testing.T) {
	w := newFixture(t, 3)
	guilty, bystander := w.enroll(1, 100), w.enroll(2, 100)
	stranger := signer(t, w.l1, 40)
	slot := avs.Slot{Epoch: 0, Era: 0, View: 17}
	w.wantMagnitudes(guilty, 5e17)

	votes := w.twoVotes(guilty, slot)
	tx, err := w.proveVotes(stranger, votes)
	r := w.sent("E1", tx, err)
	t.Logf("gas: E1 with three strategies %d", r.GasUsed)
	w.wantMagnitudes(guilty, 4.5e17) // The operator loses exactly 10% of its allocation.
	w.wantMagnitudes(bystander, 5e17)
	checkEvents(t, w, guilty, stranger.From, r)

	tx, err = w.proveVotes(stranger, votes)
	w.wantRevert("AlreadyPunished", tx, err)
	again := slot
	again.View++
	tx, err = w.proveVotes(stranger, w.twoVotes(guilty, again))
	w.wantRevert("EpochCapReached", tx, err)

	// The cap on penalties applies separately to each kind of offense and to each epoch.
	tx, err = w.proveProposals(stranger, w.twoProposals(guilty, slot))
	w.sent("E2", tx, err)
	w.wantMagnitudes(guilty, 4.05e17)
	tx, err = w.proveProposals(stranger, w.twoProposals(guilty, slot))
	w.wantRevert("AlreadyPunished", tx, err)
	again.Epoch = 5 // Evidence for an epoch that L1 does not know yet is accepted.
	tx, err = w.proveVotes(stranger, w.twoVotes(guilty, again))
	w.sent("E1 in a later epoch", tx, err)
	w.wantMagnitudes(guilty, 3.645e17)
	w.wantMagnitudes(bystander, 5e17)
}

func checkEvents(t *testing.T, w *fixture, guilty operator, reporter common.Address, r *types.Receipt) {
	t.Helper()
	var convicted, slashed int
	for _, l := range r.Logs {
		if e, err := w.slasher.ParseConvicted(*l); err == nil && l.Address == w.slasherAt {
			convicted++
			id, err := w.slasher.EvidenceId(w.call(), e.Kind, guilty.From, e.Slot)
			if err != nil || e.EvidenceId != id || e.Operator != guilty.From || e.Reporter != reporter || e.Kind != 1 {
				t.Errorf("conviction %+v, %v", e, err)
			}
		}
		if e, err := w.slasher.ParseSlashed(*l); err == nil && l.Address == w.slasherAt {
			slashed++
			for k := range e.Strategies {
				before := uint64(5e17)
				if e.Strategies[k] == deploy.NativeETH {
					before = 0
				}
				if e.BeforeSlash[k] != before || e.AfterSlash[k] != before/10*9 {
					t.Errorf("strategy %d from %d to %d", k, e.BeforeSlash[k], e.AfterSlash[k])
				}
				if k > 0 && e.Strategies[k-1].Cmp(e.Strategies[k]) >= 0 {
					t.Error("strategies are not ascending")
				}
			}
		}
	}
	if convicted != 1 || slashed != 1 {
		t.Errorf("%d convictions and %d slashes in one transaction", convicted, slashed)
	}
}

func TestSlasherRejectsEvidenceAgainstHonestOperators(t *testing.T) {
	w := newFixture(t, 1)
	honest, other := w.enroll(1, 100), w.enroll(2, 100)
	slot := avs.Slot{View: 9}
	good := w.twoVotes(honest, slot)
	foreign := w.domain
	foreign.ChainID++
	vote := avs.Vote{Slot: slot, Block: avs.Keccak([]byte("one")), Justify: avs.Rank{View: 8}}
	later := vote
	later.Slot.View++
	for name, c := range map[string]struct {
		call calldata.VotesCall
		want string
	}{
		"same vote twice": {calldata.TwoVotes(w.domain, avs.Address(honest.From),
			honest.key.Public(), vote, vote, sign(w, honest, vote), sign(w, honest, vote)), "NotConflicting"},
		"order reversed": {reversed(good), "NotCanonical"},
		"another's key": {calldata.TwoVotes(w.domain, avs.Address(honest.From), other.key.Public(),
			vote, twin(vote), sign(w, other, vote), sign(w, other, twin(vote))), "WrongKey"},
		"unknown operator": {calldata.TwoVotes(w.domain, avs.Address{1}, honest.key.Public(), vote,
			twin(vote), sign(w, honest, vote), sign(w, honest, twin(vote))), "WrongKey"},
		"one vote is not his": {calldata.TwoVotes(w.domain, avs.Address(honest.From),
			honest.key.Public(), vote, twin(vote), sign(w, honest, vote), sign(w, other, twin(vote))),
			"InvalidSignatures"},
		"signatures swapped to another slot": {calldata.TwoVotes(w.domain, avs.Address(honest.From),
			honest.key.Public(), vote, twin(vote), sign(w, honest, vote), sign(w, honest, later)), "InvalidSignatures"},
		"votes of another chain": {calldata.TwoVotes(w.domain, avs.Address(honest.From), honest.key.Public(), vote,
			twin(vote),
			honest.key.Sign(foreign.Digest(vote)), honest.key.Sign(foreign.Digest(twin(vote)))), "InvalidSignatures"},
		"vote and proposal": {calldata.TwoVotes(w.domain, avs.Address(honest.From), honest.key.Public(), vote,
			twin(vote),
			sign(w, honest, vote), honest.key.Sign(w.domain.Digest(avs.Proposal{Slot: slot, Block: twin(vote).Block}))),
			"InvalidSignatures"},
		"off the curve": {offCurve(good), "InvalidPoint"},
		"wrong hint":    {badHint(good), "InvalidHint"},
	} {
		t.Run(name, func(t *testing.T) {
			w.t = t
			tx, err := w.proveVotes(w.owner, c.call)
			w.wantRevert(c.want, tx, err)
		})
	}
	w.t = t
	w.wantMagnitudes(honest, 5e17)
	// The same evidence is accepted without its precomputed hash-to-curve roots, which only affect the gas cost.
	good.Proof.RootsA, good.Proof.RootsB = nil, nil
	tx, err := w.proveVotes(w.owner, good)
	w.sent("E1 without hints", tx, err)
}

func sign(w *fixture, op operator, s avs.Statement) avs.Signature {
	return op.key.Sign(w.domain.Digest(s))
}

func twin(v avs.Vote) avs.Vote {
	v.Block = avs.Keccak([]byte("two"))
	return v
}

func reversed(c calldata.VotesCall) calldata.VotesCall {
	c.A, c.B = c.B, c.A
	return c
}

func offCurve(c calldata.VotesCall) calldata.VotesCall {
	c.Proof.SigA.X = new(big.Int).Add(c.Proof.SigA.X, big.NewInt(1))
	return c
}

func badHint(c calldata.VotesCall) calldata.VotesCall {
	c.Proof.RootsB = append([]*big.Int{big.NewInt(7)}, c.Proof.RootsB...)
	return c
}

// The contract verifies the sum of the two signatures. That must not allow forged points to pass.
func TestSlasherRejectsForgedSignatureSum(t *testing.T) {
	w := newFixture(t, 1)
	op, other := w.enroll(1, 100), w.enroll(2, 100)
	vote := avs.Vote{Slot: avs.Slot{View: 3}, Block: avs.Keccak([]byte("one"))}
	// Add an unrelated signature to a valid one.
	sum, err := bls.Aggregate([]avs.Signature{sign(w, op, vote), sign(w, other, vote)})
	must(t, err)
	call := calldata.TwoVotes(w.domain, avs.Address(op.From), op.key.Public(), vote, twin(vote), sum, sign(w, op, vote))
	tx, err := w.proveVotes(w.owner, call)
	w.wantRevert("InvalidSignatures", tx, err)
}

func TestSlasherSlashesOperatorThatLeft(t *testing.T) {
	w := newFixture(t, 1)
	op, gone := w.enroll(1, 100), w.enroll(2, 100)
	t.Logf("gas: deregister %d", w.leave(op).GasUsed)
	tx, err := w.proveVotes(w.owner, w.twoVotes(op, avs.Slot{View: 3}))
	w.sent("E1 against an operator that left", tx, err)
	w.wantMagnitudes(op, 4.5e17)

	w.leave(gone)
	must(t, w.l1.Mine(delay+1)) // The operator's stake can no longer be slashed.
	tx, err = w.proveVotes(w.owner, w.twoVotes(gone, avs.Slot{View: 3}))
	w.wantRevert("NotSlashable", tx, err)
}

func TestSlasherDoesNotRecordEmptySlash(t *testing.T) {
	w := newFixture(t, 1)
	op := w.enroll(1, 100)
	zero := []AllocationManager.IAllocationManagerTypesAllocateParams{{OperatorSet: w.setZero(),
		Strategies: w.strategies, NewMagnitudes: []uint64{0}}}
	tx, err := w.allocation.ModifyAllocations(op.TransactOpts, op.From, zero)
	w.sent("deallocate", tx, err)
	must(t, w.l1.Mine(delay+1))
	call := w.twoVotes(op, avs.Slot{View: 3})
	tx, err = w.proveVotes(w.owner, call)
	w.wantRevert("NothingSlashed", tx, err)
	if mark, err := w.slasher.Punished(w.call(), op.From, 0, 1); err != nil || mark != ([32]byte{}) {
		t.Fatalf("mark %x, %v", mark, err)
	}
}

// Evidence is only accepted for as long as an epoch's stake remains slashable, counted from the L1 block at which its
// stake table was read.
func TestSlasherRejectsOldEvidence(t *testing.T) {
	w, c := startedChain(t, 100, 100)
	age, err := w.light.EpochAge(w.call(), 0)
	must(t, err)
	must(t, w.l1.Mine(int(age.L1Block+delay-w.l1Ref(0).Number)-1))
	tx, err := w.proveVotes(w.owner, w.twoVotes(c.operator(0), avs.Slot{View: 3}))
	w.sent("slash in the last block of the window", tx, err)
	must(t, w.l1.Mine(1)) // Gas estimation runs in the head block.
	tx, err = w.proveVotes(w.owner, w.twoVotes(c.operator(1), avs.Slot{View: 3}))
	w.wantRevert("EvidenceTooOld", tx, err)
}

// The order of the two signatures does not matter, because the contract verifies their sum. TestGasTable measures the
// gas of that check.
func TestSlasherAcceptsSignaturesInEitherOrder(t *testing.T) {
	w := newFixture(t, 1)
	op := w.enroll(1, 100)
	call := w.twoVotes(op, avs.Slot{View: 3})
	call.Proof.SigB, call.Proof.SigA = call.Proof.SigA, call.Proof.SigB
	tx, err := w.proveVotes(w.owner, call)
	w.sent("E1 with the signatures in the other order", tx, err)
}
