package contracts_test

import (
	"math/big"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/contracts/calldata"
	avs "github.com/espresso-avs/espresso/core/types"
)

func (w *fixture) commit(by *bind.TransactOpts, id, signatures avs.Hash, reporter common.Address, salt avs.Hash) {
	w.t.Helper()
	tx, err := w.slasher.Commit(by, calldata.Commitment(w.domain.ChainID, w.slasherAt, id, signatures, reporter, salt))
	w.sent("commit", tx, err)
}

func (w *fixture) claimVotes(by *bind.TransactOpts, c calldata.VotesCall, reporter common.Address,
	salt avs.Hash) (*types.Transaction, error) {
	return w.slasher.ClaimVotes(by, c.Operator, c.Slot, c.A, c.B, c.Proof, reporter, salt)
}

func (w *fixture) wantOwed(reporter common.Address, want *big.Int) {
	w.t.Helper()
	got, err := w.treasury.Owed(w.call(), reporter)
	if err != nil || got.Cmp(want) != 0 {
		w.t.Errorf("owed to %s: %v, %v, want %v", reporter, got, err, want)
	}
}

func ether(milli int64) *big.Int {
	return new(big.Int).Mul(big.NewInt(milli), big.NewInt(1e15))
}

// Reporters commit to evidence before they reveal it. The oldest commitment from a block before the slash wins 5% of
// the slashed value. Copying the commitment, the slash or the claim earns nothing, and the slash does not wait for
// commitments.
func TestBountyGoesToOldestCommitment(t *testing.T) {
	w := newFixture(t, 1)
	guilty := w.enroll(1, 100)
	finder, second, copier := signer(t, w.l1, 40), signer(t, w.l1, 41), signer(t, w.l1, 42)
	slot := avs.Slot{View: 7}
	votes := w.twoVotes(guilty, slot)
	id := calldata.EvidenceID(calldata.KindTwoVotes, avs.Address(guilty.From), slot)
	sigs := calldata.SignaturesHash(votes.Proof.SigA, votes.Proof.SigB)
	salt := avs.Keccak([]byte("salt"))
	onChain, err := w.slasher.CommitmentOf(w.call(), id, sigs, finder.From, salt)
	if want := calldata.Commitment(w.domain.ChainID, w.slasherAt, id, sigs, finder.From, salt); err != nil ||
		onChain != want {
		t.Fatalf("commitment %x, %v, in Go %s", onChain, err, want)
	}

	w.commit(finder, id, sigs, finder.From, salt)
	tx, err := w.slasher.Commit(copier, onChain) // The copier repeats the commitment from the mempool.
	w.wantRevert("AlreadyCommitted", tx, err)
	tx, err = w.claimVotes(finder, votes, finder.From, salt)
	w.wantRevert("NothingToClaim", tx, err)
	w.commit(second, id, sigs, second.From, salt)
	w.commit(copier, id, avs.Hash{}, copier.From, salt) // The copier can guess the ID, but not the signatures.

	tx, err = w.proveVotes(copier, votes) // The copier front-runs the slash.
	slashed := w.sent("slash", tx, err)
	w.commit(copier, id, sigs, copier.From, salt) // The copier learns the signatures too late.
	pot, err := w.slasher.Pots(w.call(), id)
	must(t, err)
	// Of 100 tokens, half is allocated and 10% of that is slashed. The reporter gets 5% of the slashed amount.
	if want := ether(250); pot.Reward.Cmp(want) != 0 || pot.SlashedAt != slashed.BlockNumber.Uint64() {
		t.Fatalf("pot %+v, want %v", pot, want)
	}
	tx, err = w.claimVotes(copier, votes, copier.From, salt)
	w.wantRevert("NotCommittedInTime", tx, err)
	tx, err = w.claimVotes(second, votes, second.From, salt)
	w.sent("claim of the second", tx, err)
	tx, err = w.claimVotes(copier, votes, finder.From, salt) // The reward is the finder's, regardless of the sender.
	t.Logf("gas: claim %d", w.sent("claim of the first", tx, err).GasUsed)
	tx, err = w.claimVotes(second, votes, second.From, salt)
	w.wantRevert("OlderCommitment", tx, err)
	forged := votes
	forged.Proof.SigA, forged.Proof.RootsA = calldata.G1(guilty.key.Sign(avs.Hash{1})), nil
	tx, err = w.claimVotes(copier, forged, copier.From, salt)
	w.wantRevert("InvalidSignatures", tx, err)

	tx, err = w.slasher.Settle(copier, id)
	w.wantRevert("ClaimsOpen", tx, err)
	must(t, w.l1.Mine(claimBlocks))
	tx, err = w.claimVotes(second, votes, second.From, salt)
	w.wantRevert("ClaimsClosed", tx, err)
	tx, err = w.slasher.Settle(copier, id)
	w.sent("settle", tx, err)
	tx, err = w.slasher.Settle(copier, id)
	w.wantRevert("NothingToClaim", tx, err)
	w.wantOwed(finder.From, ether(250))
	w.wantOwed(second.From, new(big.Int))
	w.wantOwed(copier.From, new(big.Int))
	w.checkPayouts(finder, copier)
}

// checkPayouts checks that a reward remains owed while the treasury is empty, is paid once it has funds, and cannot be
// overdrawn.
func (w *fixture) checkPayouts(finder, other *bind.TransactOpts) {
	w.t.Helper()
	purse := common.Address{0xee}
	tx, err := w.treasury.Withdraw(finder, purse, ether(250))
	w.wantRevert("InsufficientBalance", tx, err)
	rich := *other
	rich.Value = ether(1000)
	tx, err = w.treasury.Receive(&rich)
	w.sent("fund", tx, err)
	tx, err = w.treasury.Withdraw(other, purse, big.NewInt(1))
	w.wantRevert("NotOwed", tx, err)
	tx, err = w.treasury.Withdraw(finder, purse, ether(251))
	w.wantRevert("NotOwed", tx, err)
	tx, err = w.treasury.Withdraw(finder, purse, ether(200))
	w.sent("withdraw", tx, err)
	tx, err = w.treasury.Credit(other, other.From, big.NewInt(1))
	w.wantRevert("NotSlasher", tx, err)
	if got, err := w.client.BalanceAt(w.t.Context(), purse, nil); err != nil || got.Cmp(ether(200)) != 0 {
		w.t.Errorf("purse has %v, %v", got, err)
	}
	w.wantOwed(finder.From, ether(50))
}

// A third vote for the slot proves the same offense, so its finder can claim the reward if it committed to its evidence
// first.
func TestBountyClaimAcceptsOtherEvidenceOfSameOffense(t *testing.T) {
	w := newFixture(t, 1)
	guilty := w.enroll(1, 100)
	finder, other := signer(t, w.l1, 40), signer(t, w.l1, 41)
	slot := avs.Slot{View: 7}
	vote := func(name string) avs.Vote { return avs.Vote{Slot: slot, Block: avs.Keccak([]byte(name))} }
	proof := func(x, y string) calldata.VotesCall {
		return calldata.TwoVotes(w.domain, avs.Address(guilty.From), guilty.key.Public(), vote(x), vote(y),
			sign(w, guilty, vote(x)), sign(w, guilty, vote(y)))
	}
	known, shown := proof("one", "two"), proof("one", "three")
	id := calldata.EvidenceID(calldata.KindTwoVotes, avs.Address(guilty.From), slot)
	w.commit(finder, id, calldata.SignaturesHash(known.Proof.SigA, known.Proof.SigB), finder.From, avs.Hash{1})
	tx, err := w.proveVotes(other, shown)
	w.sent("slash", tx, err)
	tx, err = w.claimVotes(finder, known, finder.From, avs.Hash{1})
	w.sent("claim", tx, err)
	must(t, w.l1.Mine(claimBlocks))
	tx, err = w.slasher.Settle(other, id)
	w.sent("settle", tx, err)
	w.wantOwed(finder.From, ether(250))
}

// All forks in an epoch share one reward, so an account that copies the evidence cannot take the reward by submitting
// it as a separate offense.
func TestBountyForForkGoesToFirstReporter(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	a, b := forked(c)
	finder, copier := signer(t, w.l1, 40), signer(t, w.l1, 41)
	full, part := b.certify(&b.blocks[4]), b.certify(&b.blocks[4], 3)
	qc := a.certify(&a.blocks[4])
	forkOf := func(other avs.QC) func() calldata.ExecuteCall {
		return func() calldata.ExecuteCall {
			tx, err := w.proveCertificates(c, qc, other)
			fork := w.escalated(w.proven(w.sent("case", tx, err)))
			return calldata.Execute(fork, c.table, []avs.OperatorIndex{0, 1, 2})
		}
	}
	pot := calldata.PotID(calldata.KindFork, avs.Slot{})
	call, err := calldata.TwoCertificates(w.domain, c.table, &qc, &full)
	must(t, err)
	w.commit(finder, pot, calldata.SignaturesHash(call.CertificateA.Sigma, call.CertificateB.Sigma), finder.From,
		avs.Hash{1})

	copied := forkOf(part)() // The copier's own fork proof omits operator 3.
	w.commit(copier, pot, copied.Case.Signatures, copier.From, avs.Hash{2})
	tx, err := w.execute(c, copied.Case, 0, 1, 2)
	w.sent("execution by the copier", tx, err)
	tx, err = w.slasher.ClaimCase(copier, copied.Case, copier.From, avs.Hash{2})
	w.sent("claim of the copier", tx, err)
	own := forkOf(full)()
	tx, err = w.slasher.ClaimCase(finder, own.Case, finder.From, avs.Hash{1})
	w.sent("claim of the finder", tx, err)
	tx, err = w.execute(c, own.Case, 3)
	w.sent("the one that was left out", tx, err)
	must(t, w.l1.Mine(claimBlocks))
	tx, err = w.slasher.Settle(copier, pot)
	w.sent("settle", tx, err)
	w.wantOwed(finder.From, ether(4*2500)) // 5% of 50 tokens from each of four operators.
	w.wantOwed(copier.From, new(big.Int))
}

// Front-running a pending slash by committing to its evidence in the same block earns no reward.
func TestBountyRejectsCommitmentInBlockOfSlash(t *testing.T) {
	w := newFixture(t, 1)
	guilty := w.enroll(1, 100)
	copier := signer(t, w.l1, 42)
	slot := avs.Slot{View: 7}
	votes := w.twoVotes(guilty, slot)
	id := calldata.EvidenceID(calldata.KindTwoVotes, avs.Address(guilty.From), slot)
	sigs := calldata.SignaturesHash(votes.Proof.SigA, votes.Proof.SigB)
	must(t, w.l1.Fast(false))
	rushed := *copier
	rushed.GasTipCap, rushed.GasLimit = big.NewInt(50e9), 200_000
	early, err := w.slasher.Commit(&rushed, calldata.Commitment(w.domain.ChainID, w.slasherAt, id, sigs, copier.From,
		avs.Hash{}))
	must(t, err)
	slash, err := w.proveVotes(w.owner, votes)
	must(t, err)
	must(t, w.l1.Mine(1))
	first, second := w.sent("commit", early, nil), w.sent("slash", slash, nil)
	if first.BlockNumber.Cmp(second.BlockNumber) != 0 || first.TransactionIndex > second.TransactionIndex {
		t.Fatalf("commitment in block %v at %d, slash in block %v at %d", first.BlockNumber, first.TransactionIndex,
			second.BlockNumber, second.TransactionIndex)
	}
	tx, err := w.claimVotes(copier, votes, copier.From, avs.Hash{})
	w.wantRevert("NotCommittedInTime", tx, err)
}

// delegate deposits this many of a staker's tokens in each strategy, and delegates them to an operator.
func (w *fixture) delegate(staker *bind.TransactOpts, to operator, tokens int64) {
	w.t.Helper()
	w.deposit(staker, tokens)
	tx, err := w.delegation.DelegateTo(staker, to.From, DelegationManager.ISignatureUtilsMixinTypesSignatureWithExpiry{
		Expiry: new(big.Int)}, [32]byte{})
	w.sent("delegate", tx, err)
}

// An operator must not profit from signing twice and reporting itself, so the reward is capped at half of its own loss.
// Of 2,000 tokens, half is allocated, and 10% of that is slashed.
func TestBountyIsCappedByOperatorsOwnLoss(t *testing.T) {
	w := newFixture(t, 1)
	second := signer(t, w.l1, 40)
	for i, c := range []struct{ own, reward int64 }{
		{0, 0},
		{20, 500},     // The operator loses one token of its own.
		{1000, 5_000}, // 5% of the 100 slashed tokens is below the cap, half of the operator's own 50.
	} {
		guilty := w.prepare(1+i, c.own)
		w.delegate(signer(t, w.l1, 30+i), guilty, 2000-c.own)
		w.registerKey(guilty)
		tx, err := w.join(guilty, "here")
		w.sent("join", tx, err)
		votes := w.twoVotes(guilty, avs.Slot{View: 7})
		id := calldata.EvidenceID(calldata.KindTwoVotes, avs.Address(guilty.From), avs.Slot{View: 7})
		w.commit(second, id, calldata.SignaturesHash(votes.Proof.SigA, votes.Proof.SigB), second.From, avs.Hash{})
		tx, err = w.proveVotes(second, votes)
		w.sent("slash", tx, err)
		pot, err := w.slasher.Pots(w.call(), id)
		if err != nil || pot.Reward.Cmp(ether(c.reward)) != 0 {
			t.Errorf("%d tokens of its own: reward %v, %v, want %v", c.own, pot.Reward, err, ether(c.reward))
		}
	}
}
