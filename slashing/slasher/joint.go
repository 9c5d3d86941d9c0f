package slasher

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/certparts"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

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
	t, err := s.openJoint(ctx, j)
	if err != nil {
		return err
	}
	if !j.ForkTable.IsZero() {
		t.allies = t.allies.Or(s.groupsOf(t.table.Committee)[t.vote].offenders)
	}
	if followed, err := s.followForks(ctx, c, t); err != nil || followed {
		return err
	}
	if err := s.checkVersion(ctx, t); errors.Is(err, errOutdated) {
		return s.closeIfPunished(ctx, c, t, err)
	} else if err != nil {
		return err
	}
	next, err := s.nextStep(ctx, t, nil)
	switch {
	case isPermanentRevert(err):
		return s.abandon(ctx, c, err, func(at *big.Int) error {
			_, err := s.nextStep(ctx, t, at)
			return err
		})
	case contractError(err) == "ThirdNotProven":
		return s.awaitThird(ctx, c, t, err)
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

// checkVersion returns errOutdated if the contract is too old for the evidence.
func (s *Slasher) checkVersion(ctx context.Context, t *jointCase) error {
	switch {
	case !t.j.ForkTable.IsZero():
		return s.requireWeights(ctx)
	case t.needsAuditor():
		return s.requireAuditor(ctx)
	}
	return nil
}

// closeIfPunished closes a case that cannot be submitted, if other evidence has got all of its offenders slashed as of
// the finalized L1 block. Otherwise, it returns why.
func (s *Slasher) closeIfPunished(ctx context.Context, c cases.Case, t *jointCase, why error) error {
	final, err := s.finalizedL1(ctx)
	if err != nil {
		return err
	}
	if done, err := s.allPunished(ctx, t, new(big.Int).SetUint64(final)); err != nil || !done {
		return why // The contract may be newer than that block.
	}
	return s.mark(c.ID, cases.Mark{State: cases.Refused, Detail: nobodyLeft}, nil)
}

const nobodyLeft = "every accused operator was punished already or has nothing to slash"

// maxBudgets is the highest multiple of the fee budget that the transaction manager accepts for one job.
const maxBudgets = 1000

// slashStep is the name of the step that slashes a batch of offenders.
const slashStep = "slash of a chunk"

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
		ID:        jobID(next.name, s.d.Contracts.scoped(types.Keccak(c.ID[:], next.data))),
		To:        s.d.Contracts.Slasher,
		Data:      next.data,
		Private:   true,
		Deeds:     uint64(min(next.operators, maxBudgets)),
		Divisible: next.name == slashStep,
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
// returns nil if none remains, and an error if the offense cannot be slashed. The stake table is recovered or
// admitted, and audited, before the proof, but only if nothing else makes the proof revert.
func (s *Slasher) nextStep(ctx context.Context, t *jointCase, at *big.Int) (*caseStep, error) {
	next, why := s.simulatedStep(ctx, t, at)
	unknown, err := s.lacksTable(ctx, t, why, at)
	if err != nil {
		return nil, err
	}
	if (why != nil || next == nil) && !unknown && contractError(why) != "TableNotAudited" {
		return nil, why
	}
	auditor, err := s.openAuditor(ctx)
	if errors.Is(err, errNoAuditor) {
		return next, why
	} else if err != nil {
		return nil, err
	}
	steps, err := s.auditSteps(ctx, auditor, t.table.Committee, at)
	if err != nil {
		return nil, err
	}
	if len(steps) == 0 && !unknown {
		return next, why
	}
	if done, err := s.allPunished(ctx, t, at); err != nil || done {
		return nil, err
	}
	if unknown && t.table.root != nil {
		return s.admissionStep(ctx, auditor, t.table, at)
	}
	if unknown {
		epoch, named := revertArg[uint64](why, 0)
		if !named {
			epoch = t.proof.Slot.Epoch
		}
		return s.recoveryStep(ctx, auditor, types.Epoch(epoch))
	}
	return steps[0], nil
}

// allPunished reports whether other evidence has already got every offender slashed for this kind of offense. That
// includes a fork's allies, because they may need the weight of its offenders.
func (s *Slasher) allPunished(ctx context.Context, t *jointCase, at *big.Int) (bool, error) {
	for i := range t.allies.All() {
		request, cancel := context.WithTimeout(ctx, s.set.Timeout)
		done, err := s.contract.isPunished(request, t, t.table.Member(i).Operator, at)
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
	proven, err := s.isCaseStored(ctx, t, t.proof, at)
	if err != nil {
		return nil, err
	}
	if !proven && t.j == nil {
		return nil, errors.New("the contract does not have the case that its event reports")
	}
	if !proven {
		data, parts, err := s.fit(ctx, t.proofCall)
		return &caseStep{name: "proof of the certificates", data: data, operators: t.guilty.Count(), parts: parts}, err
	}
	final := t.executedCase()
	if t.fork {
		if proven, err = s.isCaseStored(ctx, t, final, at); err != nil {
			return nil, err
		}
		if !proven {
			return s.escalationStep(ctx, t, at)
		}
	}
	left, err := s.unpunished(ctx, t, at)
	if err != nil || len(left) == 0 {
		return nil, err
	}
	// With many strategies, the contract slashes as many operators as its gas allows and leaves the rest for the next
	// transaction.
	call := calldata.Execute(final, t.table.Committee, left)
	data, err := t.abi.Pack("execute", call.Case, call.Table, call.Rows, call.Proof, call.Keys)
	return &caseStep{name: slashStep, data: data, operators: len(left)}, err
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
	for i := range t.guilty.All() {
		if at == nil && i < s.nextOffender[t.id] {
			continue
		}
		slashable, err := s.isSlashable(ctx, t, i, at)
		switch {
		case err != nil:
			return nil, err
		case slashable:
			left = append(left, i)
		case at == nil && len(left) == 0:
			s.nextOffender[t.id] = i + 1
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
	if done, err := s.contract.isPunished(ctx, t, operator, at); err != nil {
		return false, fmt.Errorf("check whether %s was slashed: %w", operator, err)
	} else if done {
		return false, nil
	}
	one := calldata.Execute(t.executedCase(), t.table.Committee, []types.OperatorIndex{i})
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
		s.forget(c.ID) // A reorg removed some of the slashes.
		return err
	}
	// There is one request per offender.
	ctx, cancel := context.WithTimeout(ctx, s.set.Timeout*time.Duration(1+t.guilty.Count()/calldata.MaxSlashed))
	defer cancel()
	head, err := s.l1Head(ctx)
	if err != nil {
		return err
	}
	ids := map[types.Hash]bool{}
	for i := range t.guilty.All() {
		ids[t.evidenceID(t.table.Member(i).Operator)] = true
	}
	// The contract's state determines the outcome. The logs only add the last transaction, and may have been pruned.
	slashed, err := s.contract.punished(ctx, t, at)
	if err != nil {
		return err
	}
	if slashed == 0 {
		return s.mark(c.ID, cases.Mark{State: cases.Refused, Detail: nobodyLeft}, nil)
	}
	detail := fmt.Sprintf("%d of %d accused are slashed", slashed, t.guilty.Count())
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
