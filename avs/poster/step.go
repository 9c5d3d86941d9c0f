package poster

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/params"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/internal/eth/gaslimit"
	status "github.com/espresso-avs/espresso/internal/health"
)

// chainState is the view of the chain that one Step works with.
type chainState struct {
	head *types.Header
	used uint64 // The account's nonce at the head. All lower nonces have been used.
	tip  *big.Int
	// balance is read only when a transaction is about to be signed.
	balance *big.Int
}

// Step polls the chain once. It records mined transactions, assigns nonces to queued jobs, and sends or replaces
// pending transactions. Any error other than ErrJournal is temporary, and the next Step retries.
func (p *Poster) Step(ctx context.Context) error {
	if err := p.acquire(ctx); err != nil {
		return err
	}
	defer p.release()
	var err error
	if len(p.j.Queue) > 0 || len(p.j.Nonces) > 0 || len(p.j.Settled) > 0 {
		err = p.step(ctx)
	}
	if ctx.Err() == nil {
		p.health.recordStep(err, len(p.j.Queue) > 0 && len(p.tooExpensive.jobs) > 0)
	}
	return err
}

func (p *Poster) step(ctx context.Context) error {
	p.next.Store(0)
	v, err := p.readChain(ctx)
	if err != nil {
		return err
	}
	if err := p.restoreReorged(v); err != nil {
		return err
	}
	if err := p.settleAll(ctx, v); err != nil {
		return err
	}
	assigned := p.assignNonces(ctx, v)
	if errors.Is(assigned, ErrJournal) {
		return assigned
	}
	p.watchDelay(v)
	err = errors.Join(assigned, p.sendAll(ctx, v), p.save())
	if err == nil {
		p.next.Store(p.idleUntil().UnixNano())
	}
	return err
}

// settledPollBlocks is the number of blocks between polls if all transactions are confirmed and only await finality. It
// can be long because only a deep reorg affects them.
const settledPollBlocks = 16

// idleUntil returns the time before which another step would have nothing to do.
func (p *Poster) idleUntil() time.Time {
	if slices.ContainsFunc(p.j.Nonces, func(s *nonceEntry) bool { return s.resend || s.underpriced }) {
		return time.Time{}
	}
	if len(p.j.Queue) == 0 && len(p.j.Nonces) == 0 {
		return p.blocks.After(settledPollBlocks)
	}
	return p.blocks.After(1)
}

func (p *Poster) readChain(ctx context.Context) (*chainState, error) {
	ctx, cancel := context.WithTimeout(ctx, p.cfg.CallTimeout)
	defer cancel()
	if p.chainID == nil {
		id, err := p.chain.ChainID(ctx)
		if err != nil {
			return nil, fmt.Errorf("read the chain ID: %w", err)
		}
		if p.j.ChainID != 0 && p.j.ChainID != id.Uint64() {
			return nil, status.Permanent(fmt.Errorf("%w belongs to chain %d, but the endpoint serves chain %d",
				ErrJournal, p.j.ChainID, id))
		}
		p.chainID, p.j.ChainID = id, id.Uint64()
	}
	head, err := p.chain.HeaderByNumber(ctx, nil)
	if err != nil {
		return nil, fmt.Errorf("read L1 head: %w", err)
	}
	p.blocks.Saw(head, time.Now())
	if head.BaseFee == nil {
		return nil, errors.New("L1 head has no base fee: EIP-1559 is required")
	}
	used, err := p.chain.NonceAt(ctx, p.signer.Address, head.Number)
	if err != nil {
		return nil, fmt.Errorf("read nonce: %w", err)
	}
	tip, err := p.chain.SuggestGasTipCap(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the suggested tip: %w", err)
	}
	return &chainState{head: head, used: used, tip: tip}, nil
}

func (p *Poster) settleAll(ctx context.Context, v *chainState) error {
	for _, s := range slices.Clone(p.j.Nonces) {
		if err := p.settle(ctx, v, s); err != nil {
			return fmt.Errorf("settle nonce %d: %w", s.Nonce, err)
		}
	}
	return nil
}

// settle checks whether a nonce's transaction was mined or reorged out, and finishes its job once it has enough
// confirmations.
func (p *Poster) settle(ctx context.Context, v *chainState, s *nonceEntry) error {
	was := s.Mined
	s.Mined, s.overtaken = nil, false
	if v.used > s.Nonce {
		m, err := p.receipt(ctx, s)
		if err != nil {
			s.Mined = was
			return err
		}
		if m == nil && p.feeLimit != nil {
			// The nonce is used, but none of the transactions signed with it has a receipt. For a CLI command,
			// session.dropOvertaken decides what happens to the job.
			s.overtaken = true
			return nil
		}
		if m == nil {
			return p.nonceTaken(ctx, v, s)
		}
		s.Mined = m
	}
	s.missingSince = 0
	switch {
	case s.Mined == nil && was != nil:
		s.resend = true
		p.log.Warn().Uint64("nonce", s.Nonce).Stringer("tx", was.Tx).Uint64("block", was.Block).
			Msg("a reorg removed the transaction; sending it again")
	case s.Mined != nil && v.head.Number.Uint64()+1 >= s.Mined.Block+p.cfg.Confirmations:
		p.finishJob(s)
	}
	return nil
}

// receipt returns the transaction that was mined for the nonce, or nil if the endpoint has no receipt for any
// transaction signed with it.
func (p *Poster) receipt(ctx context.Context, s *nonceEntry) (*mined, error) {
	ctx, cancel := context.WithTimeout(ctx, p.cfg.CallTimeout)
	defer cancel()
	var failure error
	for i := len(s.Attempts) - 1; i >= 0; i-- {
		a := &s.Attempts[i]
		r, err := p.chain.TransactionReceipt(ctx, a.Tx)
		if errors.Is(err, ethereum.NotFound) {
			continue
		}
		// A node that is still indexing fails for unknown hashes, so check the nonce's other transactions too.
		if err != nil {
			failure = fmt.Errorf("read receipt: %w", err)
			continue
		}
		return &mined{
			Tx: a.Tx, Job: a.Job, Block: r.BlockNumber.Uint64(), Hash: r.BlockHash,
			OK:      r.Status == types.ReceiptStatusSuccessful,
			GasUsed: r.GasUsed, GasPrice: (*hexutil.Big)(r.EffectiveGasPrice), receipt: r,
		}, nil
	}
	return nil, failure
}

// nonceTaken handles a nonce that was used by a transaction that is not in the journal. It only requeues the job once
// that use is confirmed and the receipt has been missing for the same number of blocks. Otherwise, an endpoint that is
// slow to show a receipt could make the account pay twice.
func (p *Poster) nonceTaken(ctx context.Context, v *chainState, s *nonceEntry) error {
	head := v.head.Number.Uint64()
	if s.missingSince == 0 || s.missingSince > head {
		s.missingSince = head
	}
	if head < s.missingSince+p.cfg.Confirmations-1 || head+1 < p.cfg.Confirmations {
		return nil
	}
	deep := new(big.Int).SetUint64(head + 1 - p.cfg.Confirmations)
	ctx, cancel := context.WithTimeout(ctx, p.cfg.CallTimeout)
	defer cancel()
	used, err := p.chain.NonceAt(ctx, p.signer.Address, deep)
	if err != nil {
		return fmt.Errorf("read nonce at block %d: %w", deep, err)
	}
	if used > s.Nonce {
		p.log.Error().Uint64("nonce", s.Nonce).
			Msg("another program used this account's nonce; give this service its own key")
		p.removeNonce(s)
		p.j.Queue = append([]Job{s.Job}, p.j.Queue...)
	}
	return nil
}

// finishJob records the outcome of a nonce whose transaction has enough confirmations.
func (p *Poster) finishJob(s *nonceEntry) {
	m := s.Mined
	o := m.outcome(Confirmed, s.Job.To)
	message := "transaction confirmed"
	if !m.OK {
		o.State, o.Reason = Reverted, "the transaction reverted on chain"
		message = "transaction reverted on chain" // The caller receives the outcome, and warns if necessary.
	}
	p.removeNonce(s)
	p.keepSettled(s)
	p.j.addOutcome(o)
	// If the mined transaction belongs to a job that a later one had replaced, that later job still has to be sent, so
	// it is queued again. A CLI command's Sender does not do that, because its caller makes a new plan.
	if m.Job != s.Job.ID && p.feeLimit == nil {
		p.j.Queue = append([]Job{s.Job}, p.j.Queue...)
	}
	p.log.Info().Stringer("job", o.ID).Str("state", string(o.State)).Stringer("tx", o.Tx).
		Uint64("block", o.Block).Uint64("gas", o.GasUsed).Msg(message)
}

// tooExpensive holds the jobs that exceeded their budget at a given block. They are not simulated again until the next
// block, because the base fee cannot change before then.
type tooExpensive struct {
	block uint64
	jobs  map[common.Hash]bool
}

// assignNonces simulates the queued jobs, and assigns a nonce to each one that can be sent. A job takes over the nonce
// of a pending job with the same replacement key (Job.Lane), or else gets the next free nonce.
func (p *Poster) assignNonces(ctx context.Context, v *chainState) error {
	if head := v.head.Number.Uint64(); p.tooExpensive.block != head || p.tooExpensive.jobs == nil {
		p.tooExpensive = tooExpensive{head, map[common.Hash]bool{}}
	}
	p.j.Queue = p.dropSuperseded(p.j.Queue)
	var waiting []Job
	var errs error
	for _, job := range p.j.Queue {
		s := p.replaceable(job.Lane)
		if s == nil && len(p.j.Nonces) >= p.cfg.MaxInFlight || p.tooExpensive.jobs[job.ID] {
			waiting = append(waiting, job)
			continue
		}
		gas, refusal, err := p.simulate(ctx, v, job)
		if err != nil {
			errs = errors.Join(errs, err)
			waiting = append(waiting, job)
			continue
		}
		if refusal != nil {
			level := zerolog.InfoLevel // One refusal is normal if another sender was faster.
			if slices.ContainsFunc(p.j.Outcomes, func(o Outcome) bool { return o.ID == job.ID && o.State == Refused }) {
				level = zerolog.WarnLevel
			}
			p.j.addOutcome(*refusal)
			p.log.WithLevel(level).Stringer("job", job.ID).Str("reason", refusal.Reason).Msg(
				"transaction not sent because it would revert")
			continue
		}
		f, ok := p.quoteFees(v, s, job, gas)
		if !ok {
			p.tooExpensive.jobs[job.ID] = true
			waiting = append(waiting, job)
			continue
		}
		if err := p.checkBalance(ctx, v, s, job.cost(gas, f.cap)); err != nil {
			errs = errors.Join(errs, err)
			waiting = append(waiting, job)
			continue
		}
		p.assignJob(v, s, job, gas)
	}
	p.j.Queue = waiting
	return errs
}

// dropSuperseded removes each queued job that is followed by another job with the same replacement key (Job.Lane).
func (p *Poster) dropSuperseded(queue []Job) []Job {
	var out []Job
	for i, job := range queue {
		if job.Lane != "" && slices.ContainsFunc(queue[i+1:], func(o Job) bool { return o.Lane == job.Lane }) {
			p.j.addOutcome(Outcome{ID: job.ID, State: Superseded, To: job.To})
			continue
		}
		out = append(out, job)
	}
	return out
}

// replaceable returns the unmined nonce whose job has the given replacement key (Job.Lane), or nil if there is none.
func (p *Poster) replaceable(lane string) *nonceEntry {
	for _, s := range p.j.Nonces {
		if lane != "" && s.Job.Lane == lane && s.Mined == nil {
			return s
		}
	}
	return nil
}

func (p *Poster) assignJob(v *chainState, s *nonceEntry, job Job, gas uint64) {
	if s != nil {
		p.j.addOutcome(Outcome{ID: s.Job.ID, State: Superseded, To: s.Job.To})
		s.Job, s.Gas = job, gas
		return
	}
	p.j.Nonces = insertNonce(p.j.Nonces, &nonceEntry{Nonce: p.firstFreeNonce(v.used), Job: job, Gas: gas})
}

// simulate returns the gas limit for a job, or a Refused outcome with the contract's error data if the call reverts.
func (p *Poster) simulate(ctx context.Context, v *chainState, job Job) (gas uint64, refusal *Outcome, err error) {
	gas, err = p.estimate(ctx, v, job)
	if err == nil && job.Divisible {
		gas = max(gas, min(gas*job.Deeds, params.MaxTxGas, gaslimit.Cap(v.head)/3*2))
	}
	if err == nil {
		// The gas margin is larger than usual because of slashing transactions. The estimate may run in a block in
		// which another slash of the same operator has already written EigenLayer's per-block history entries. That
		// makes the writes cheaper than they will be for the real transaction.
		return gaslimit.WithMargin(gas+gas/5, v.head), nil, nil
	}
	if !Reverts(err) {
		return 0, nil, fmt.Errorf("simulate job %s: %w", job.ID, err)
	}
	data, _ := revert.Data(err)
	return 0, &Outcome{ID: job.ID, State: Refused, Reason: revert.Explain(err).Error(), Revert: data, To: job.To}, nil
}

// estimate returns the gas that a job uses on the newest state.
func (p *Poster) estimate(ctx context.Context, v *chainState, job Job) (uint64, error) {
	// Nodes report a value above the balance as a failed estimate, each in its own words.
	if value := job.cost(0, common.Big0); value.Sign() > 0 {
		if err := p.checkBalance(ctx, v, p.replaceable(job.Lane), value); err != nil {
			return 0, err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, p.cfg.CallTimeout)
	defer cancel()
	return p.chain.EstimateGas(ctx, ethereum.CallMsg{
		From:  p.signer.Address,
		To:    job.recipient(),
		Data:  job.Data,
		Value: job.Value.ToInt(),
		Gas:   gaslimit.Cap(v.head),
	})
}

// quoteFees returns the fees for the next transaction with the nonce of s, which is nil for a new nonce. It returns
// false if they exceed the job's budget. Fees rise above the market only to replace a transaction that is in a pool.
func (p *Poster) quoteFees(v *chainState, s *nonceEntry, job Job, gas uint64) (fees, bool) {
	limit := p.feeLimit
	if limit == nil {
		budget := new(big.Int).Mul(p.cfg.MaxCost, new(big.Int).SetUint64(max(job.Deeds, 1)))
		limit = budget.Div(budget, new(big.Int).SetUint64(max(gas, 1)))
	}
	want := quote(v.head.BaseFee, v.tip)
	last := s.toOutbid()
	if last == nil {
		return want.within(limit, v.head.BaseFee)
	}
	sent := last.fees()
	least := fees{tip: raise(sent.tip), cap: raise(sent.cap)}
	want = replace(sent, want)
	if want.cap.Cmp(limit) > 0 {
		want = fees{tip: larger(least.tip, smaller(want.tip, limit)), cap: larger(least.cap, limit)}
	}
	return want, want.cap.Cmp(limit) <= 0 && want.tip.Cmp(want.cap) <= 0
}
