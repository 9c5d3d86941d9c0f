package slasher

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/certparts"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// jointCase holds what is needed to submit evidence against several operators. The contract first verifies the two
// conflicting certificates, then the two final blocks if the offense is a fork, and finally slashes the offenders in
// batches.
type jointCase struct {
	j      *evidence.Joint
	domain types.Domain
	tables tableFunc
	table  *committee.Committee
	abi    *abi.ABI
	proof  bindings.CasesCase // The record of the offense that the contract stores once the certificates are proven.
}

// executedCase returns the contract's record of the offense to slash for. That is the fork if the evidence includes two
// conflicting final blocks.
func (j *jointCase) executedCase() bindings.CasesCase {
	c := j.proof
	if j.j.Branches != nil {
		c.Kind, c.Slot = calldata.KindFork, calldata.Slot(types.Slot{Epoch: j.j.Epoch()})
	}
	return c
}

// needsAuditor reports whether only a contract with an auditor accepts the evidence. Earlier ones need two quorums for
// a double vote, and do not know elected lanes.
func (j *jointCase) needsAuditor() bool {
	a, _ := j.table.Weight(j.j.A.Signers) // Verify has already checked the signers.
	b, _ := j.table.Weight(j.j.B.Signers)
	return j.j.NamesLanes() || j.j.Offence() == evidence.TwoVotes && min(a, b) < j.table.Quorum()
}

// caseID returns the key under which the contract stores its record of an offense, which is keccak256(abi.encode(c)).
func (j *jointCase) caseID(c bindings.CasesCase) (types.Hash, error) {
	packed, err := j.abi.Methods["claimCase"].Inputs[:1].Pack(c)
	if err != nil {
		return types.Hash{}, fmt.Errorf("encode case: %w", err)
	}
	return types.Hash(crypto.Keccak256Hash(packed)), nil
}

func newJointCase(d types.Domain, tables tableFunc, j *evidence.Joint) (*jointCase, error) {
	contract, err := bindings.EquivocationSlasherMetaData.GetAbi()
	if err != nil {
		return nil, fmt.Errorf("read the slasher contract's ABI: %w", err)
	}
	table, err := tables(j.Epoch())
	if err != nil {
		return nil, fmt.Errorf("find the stake table of epoch %d: %w", j.Epoch(), err)
	}
	words := make([]*big.Int, (table.N()+255)/256)
	for i := range words {
		words[i] = new(big.Int)
	}
	for i := range j.Guilty().All() {
		words[i/256].SetBit(words[i/256], int(i%256), 1)
	}
	single := evidence.Joint{A: j.A, B: j.B}
	return &jointCase{j: j, domain: d, tables: tables, table: table, abi: contract, proof: bindings.CasesCase{
		Kind: uint8(j.Offence()), Slot: calldata.Slot(single.Slot()), DigestA: d.Digest(j.A.Statement),
		DigestB: d.Digest(j.B.Statement),
		Table:   table.Commitment(), Signatures: signaturesOf(&j.A, &j.B), Guilty: words,
	}}, nil
}

// advanceJoint performs the next step in slashing an offense of several operators. It sends one transaction at a time,
// after simulating it at the head.
func (s *Slasher) advanceJoint(ctx context.Context, c cases.Case) error {
	j, err := evidence.DecodeJoint(c.Evidence)
	if err != nil {
		return s.mark(c.ID, cases.Mark{State: cases.Refused, Detail: err.Error()}, nil)
	}
	if !j.Provable() {
		return evidence.ErrOffChain
	}
	t, err := newJointCase(s.d.Domain, s.tables.At(ctx), j)
	if err != nil {
		return err
	}
	if t.needsAuditor() {
		if err := s.requireAuditor(ctx); err != nil {
			return err
		}
	}
	next, err := s.nextStep(ctx, t, nil)
	switch {
	case isPermanentRevert(err):
		return s.abandon(ctx, c, err, func(at *big.Int) error {
			_, err := s.nextStep(ctx, t, at)
			return err
		})
	case err != nil:
		return err
	case next == nil:
		return s.closeJoint(ctx, c, t)
	}
	if !s.set.Broadcast {
		s.logWaiting(c.ID, errors.New("the operator would be slashed, but nothing is sent because broadcast is off"))
		return nil
	}
	if ready, err := s.ensureCommitment(ctx, c, j.Pot(), signaturesOf(&j.A, &j.B)); err != nil || !ready {
		return err
	}
	return s.postStep(ctx, c, next)
}

// maxBudgets is the highest multiple of the fee budget that the transaction manager accepts for one job.
const maxBudgets = 1000

// caseStep is one of the transactions that prove and slash an offense of several operators.
type caseStep struct {
	name      string
	data      []byte
	operators int // The number of operators that it covers, which multiplies its fee budget.
	// parts must be recorded before the transaction can succeed. After nextStep, it is empty if they all are.
	parts []certparts.Part
	// auditorJob is the job ID of a transaction to the table auditor, and zero for one to the slasher contract.
	auditorJob common.Hash
}

// postStep submits one transaction for an offense of several operators, or records its progress if it is already
// submitted.
func (s *Slasher) postStep(ctx context.Context, c cases.Case, next *caseStep) error {
	if len(next.parts) > 0 {
		return s.postParts(ctx, next.parts)
	}
	job := poster.Job{
		ID:      jobID(next.name, s.d.Contracts.scoped(types.Keccak(c.ID[:], next.data))),
		To:      s.d.Contracts.Slasher,
		Data:    next.data,
		Private: true,
		Deeds:   uint64(min(next.operators, maxBudgets)),
	}
	if next.auditorJob != (common.Hash{}) { // It reveals no evidence.
		job.ID, job.To, job.Private = next.auditorJob, s.auditor.address, false
	}
	id, o, known, err := s.currentJob(ctx, job.ID)
	switch {
	case err != nil:
		return err
	case !known || o.State == poster.Refused || o.State == poster.Reverted:
		job.ID = id
		return s.d.Poster.Submit(ctx, job)
	case !job.Private:
		s.logWaiting(c.ID, fmt.Errorf("waiting for the %s", next.name))
		return nil
	case o.State == poster.Sent:
		return s.mark(c.ID, cases.Mark{State: cases.Revealed, Tx: types.Hash(o.Tx), Detail: next.name}, nil)
	case o.State == poster.Mined:
		return s.mark(c.ID, cases.Mark{State: cases.Included, Tx: types.Hash(o.Tx), Block: o.Block, Detail: next.name},
			nil)
	default:
		return nil
	}
}

// nextStep returns the next transaction for an offense of several operators, as of an L1 block (nil for the latest). It
// returns nil if none remains, and an error if the offense cannot be slashed. The stake table is recovered and audited
// before the proof, but only if nothing else makes the proof revert.
func (s *Slasher) nextStep(ctx context.Context, t *jointCase, at *big.Int) (*caseStep, error) {
	next, why := s.simulatedStep(ctx, t, at)
	skipped := contractError(why) == "UnknownTable"
	if (why != nil || next == nil) && !skipped && contractError(why) != "TableNotAudited" {
		return nil, why
	}
	auditor, err := s.openAuditor(ctx)
	if errors.Is(err, errNoAuditor) {
		return next, why
	} else if err != nil {
		return nil, err
	}
	steps, err := s.auditSteps(ctx, auditor, t.table, at)
	if err != nil {
		return nil, err
	}
	if len(steps) == 0 && !skipped {
		return next, why
	}
	if done, err := s.allPunished(ctx, t, at); err != nil || done {
		return nil, err
	}
	if skipped {
		epoch, _ := revertArg[uint64](why, 0)
		return s.recoveryStep(ctx, auditor, types.Epoch(epoch))
	}
	return steps[0], nil
}

// allPunished reports whether other evidence has already got every offender slashed for this kind of offense.
func (s *Slasher) allPunished(ctx context.Context, t *jointCase, at *big.Int) (bool, error) {
	for i := range t.j.Guilty().All() {
		request, cancel := context.WithTimeout(ctx, s.set.Timeout)
		done, err := s.contract.isPunished(request, t.j, t.table.Member(i).Operator, at)
		cancel()
		if err != nil || !done {
			return false, err
		}
	}
	return true, nil
}

// simulatedStep returns the next transaction to the slasher contract, together with the result of simulating it.
func (s *Slasher) simulatedStep(ctx context.Context, t *jointCase, at *big.Int) (*caseStep, error) {
	next, err := s.dueStep(ctx, t, at)
	if err != nil || next == nil {
		return nil, err
	}
	err = simulate(ctx, s.d.L1, s.d.Contracts, s.d.Poster.Address(), next.data, at)
	if len(next.parts) > 0 && contractError(err) == "SegmentNotRecorded" {
		return next, nil // The contract has already checked the age of the offense and its stake table.
	}
	next.parts = nil
	return next, err
}

func (s *Slasher) dueStep(ctx context.Context, t *jointCase, at *big.Int) (*caseStep, error) {
	guilty := t.j.Guilty().Count()
	proven, err := s.isCaseStored(ctx, t, t.proof, at)
	if err != nil {
		return nil, err
	}
	if !proven {
		data, parts, err := s.fit(ctx, t.proofCall)
		return &caseStep{name: "proof of the certificates", data: data, operators: guilty, parts: parts}, err
	}
	final := t.executedCase()
	if t.j.Branches != nil {
		if proven, err = s.isCaseStored(ctx, t, final, at); err != nil {
			return nil, err
		}
		if !proven {
			data, parts, err := s.fit(ctx, t.forkCall)
			return &caseStep{name: "proof of the fork", data: data, operators: guilty, parts: parts}, err
		}
	}
	left, err := s.unpunished(ctx, t, at)
	if err != nil || len(left) == 0 {
		return nil, err
	}
	// With many strategies, the contract slashes as many operators as its gas allows and leaves the rest for the next
	// transaction.
	call := calldata.Execute(final, t.table, left)
	data, err := t.abi.Pack("execute", call.Case, call.Table, call.Rows, call.Proof, call.Keys)
	return &caseStep{name: "slash of a chunk", data: data, operators: len(left)}, err
}

func (s *Slasher) isCaseStored(ctx context.Context, t *jointCase, c bindings.CasesCase, at *big.Int) (bool, error) {
	id, err := t.caseID(c)
	if err != nil {
		return false, err
	}
	ctx, cancel := context.WithTimeout(ctx, s.set.Timeout)
	defer cancel()
	proven, err := s.contract.call.Proven(&bind.CallOpts{Context: ctx, BlockNumber: at}, id)
	if err != nil {
		return false, fmt.Errorf("check whether the case is proven: %w", err)
	}
	return proven, nil
}

// unpunished returns the next batch of offenders that still have stake that can be slashed for this offense. At the
// head, it skips those that needed no slash in an earlier call, because there may be thousands.
func (s *Slasher) unpunished(ctx context.Context, t *jointCase, at *big.Int) (left []types.OperatorIndex, err error) {
	id := t.j.ID(s.d.Domain)
	for i := range t.j.Guilty().All() {
		if at == nil && i < s.nextOffender[id] {
			continue
		}
		slashable, err := s.isSlashable(ctx, t, i, at)
		switch {
		case err != nil:
			return nil, err
		case slashable:
			left = append(left, i)
		case at == nil && len(left) == 0:
			s.nextOffender[id] = i + 1
		}
		if len(left) == calldata.MaxSlashed {
			break
		}
	}
	return left, nil
}

func (s *Slasher) isSlashable(ctx context.Context, t *jointCase, i types.OperatorIndex, at *big.Int) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, s.set.Timeout)
	defer cancel()
	operator := t.table.Member(i).Operator
	if done, err := s.contract.isPunished(ctx, t.j, operator, at); err != nil {
		return false, fmt.Errorf("check whether %s was slashed: %w", operator, err)
	} else if done {
		return false, nil
	}
	one := calldata.Execute(t.executedCase(), t.table, []types.OperatorIndex{i})
	data, err := t.abi.Pack("execute", one.Case, one.Table, one.Rows, one.Proof, one.Keys)
	if err != nil {
		return false, err
	}
	err = simulate(ctx, s.d.L1, s.d.Contracts, s.d.Poster.Address(), data, at)
	if contractError(err) == "NothingSlashed" {
		return false, nil // The operator left too long ago, or has nothing allocated.
	}
	return err == nil, err
}

// closeJoint marks an offense of several operators as done once a finalized block shows that no offender remains to be
// slashed. Other slashers may have slashed some of them.
func (s *Slasher) closeJoint(ctx context.Context, c cases.Case, t *jointCase) error {
	at, err := s.finalSinceResolved(ctx, c.ID)
	if err != nil || at == nil {
		return err
	}
	if err := s.requireInCharge(ctx, at); err != nil {
		return err
	}
	if next, err := s.nextStep(ctx, t, at); err != nil || next != nil {
		delete(s.resolvedSince, c.ID) // A reorg removed some of the slashes.
		delete(s.nextOffender, c.ID)
		return err
	}
	// There is one request per offender.
	ctx, cancel := context.WithTimeout(ctx, s.set.Timeout*time.Duration(1+t.j.Guilty().Count()/calldata.MaxSlashed))
	defer cancel()
	head, err := s.l1Head(ctx)
	if err != nil {
		return err
	}
	ids := map[types.Hash]bool{}
	for i := range t.j.Guilty().All() {
		ids[calldata.EvidenceID(uint8(t.j.Kind()), t.table.Member(i).Operator, t.j.Slot())] = true
	}
	// The contract's state determines the outcome. The logs only add the last transaction, and may have been pruned.
	slashed, err := s.contract.punished(ctx, t.j, t.table, at)
	if err != nil {
		return err
	}
	if slashed == 0 {
		return s.mark(c.ID, cases.Mark{State: cases.Refused,
			Detail: "every accused operator was punished already or has nothing to slash"}, nil)
	}
	detail := fmt.Sprintf("%d of %d accused are slashed", slashed, t.j.Guilty().Count())
	// The error is ignored, because only the newest log is needed.
	convicted, _ := s.contract.convictions(ctx, ids, head)
	if len(convicted) == 0 {
		return s.mark(c.ID, cases.Mark{State: cases.Final, Tx: c.Tx, Block: c.Block, Detail: detail}, nil)
	}
	last := convicted[len(convicted)-1]
	slash, err := s.contract.slashed(ctx, ids, last.Raw.TxHash)
	if err != nil {
		return err
	}
	detail += fmt.Sprintf("; the last transaction: %s", slash)
	return s.mark(c.ID, cases.Mark{State: cases.Final, Tx: types.Hash(slash.Tx), Block: slash.Block, Detail: detail},
		slash)
}
