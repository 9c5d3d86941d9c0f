package consensus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// persistingSigner is the part of the signer that the loop uses. Persist durably stores the voting state (the safety
// record) with the statements that are about to be signed. Sign rejects any statement that slashing protection does not
// allow.
type persistingSigner interface {
	Persist(record []byte, statements ...types.Statement) error
	Sign(types.Statement) (types.Signature, error)
}

// maxPendingBlocks is the maximum number of blocks that wait to be stored together with the next write of the voting
// state.
const maxPendingBlocks = 64

// loop owns the state machine. One goroutine feeds it inputs and executes its effects in order: persist, then sign,
// then send. Slow work runs as jobs, whose results come back as events. The state machine therefore needs no lock, and
// never waits for a peer or for erasure coding. It only computes a pairing for the common coin, the random value that
// ends a leaderless fallback era.
type loop struct {
	machine  *hotshot.Machine
	signer   persistingSigner
	executor effectHandler
	now      func() time.Time

	inbox
	quick     jobQueue // Pairings and sends, which must finish before the next view can start.
	slow      jobQueue // Requests to peers. They are separate so that withheld data cannot delay a certificate.
	epochJobs jobQueue // Work that starts an epoch. It has its own queue so that other jobs cannot block it.
	// reads holds the reads of stake tables from L1. They block during an L1 outage, and must not delay fetching the
	// proofs that start new epochs (handovers).
	reads jobQueue
	// urgent holds the jobs that pass a proposal through the hubs. Each gets its own goroutine, because a whole group
	// waits for it.
	urgent        jobQueue
	timers        timers
	pendingBlocks []hotshot.Store // The blocks to store with the next Persist.
	epoch         atomic.Uint64   // The machine's epoch, for other goroutines.
	forwarded     bool            // Whether the machine has forwarded the current gossip message.
}

// effectHandler carries out the state machine's requests (effects) that involve other components. None of its methods
// waits for the network or for slow work.
type effectHandler interface {
	storeBlocks([]hotshot.Store) error
	send(to []types.OperatorIndex, m types.Message)
	broadcast(m types.Message) (job, error) // Returns a nil job if the message has already been sent.
	relay(hotshot.Relay) job
	serveLeaves(hotshot.ServeLeaves) job
	passHandOver(hotshot.PassHandOver) error
	gossip(hotshot.Gossip)
	fetchOverdue(hotshot.FetchOverdue) job
	obtainLanePayload(hotshot.ObtainShares) job
	buildPayload(hotshot.BuildPayload)
	preparePayload(hotshot.PreparePayload)
	obtainShare(hotshot.ObtainShares) job
	certify(hotshot.Certify) job
	fetchBlock(hotshot.FetchBlock) job
	decide(hotshot.Decide) error
	persisted(*hotshot.Record) error
	accuse(hotshot.Accuse) error
	reject(hotshot.Reject)
	readTable(hotshot.ReadTable) job
	openEpoch(hotshot.OpenEpoch) job
	outdated(hotshot.UnsupportedProtocol)
	fetchHandOver(hotshot.FetchHandOver) job
	evaluateBeacon(hotshot.EvaluateBeacon)
	dealCoin(hotshot.DealCoin)
	fetchDealing(hotshot.FetchDealing)
	entered(hotshot.EnteredView) job
	eraTimedOut(hotshot.GaveUpEra)
	signed(hotshot.Signed)
}

func newLoop(in inbox, m *hotshot.Machine, s persistingSigner, sh effectHandler, now func() time.Time) *loop {
	return &loop{machine: m, signer: s, executor: sh, now: now, inbox: in,
		quick: jobQueue{jobs: make(chan job)}, slow: jobQueue{jobs: make(chan job)},
		epochJobs: jobQueue{jobs: make(chan job)}, reads: jobQueue{jobs: make(chan job)},
		urgent: jobQueue{jobs: make(chan job)}, timers: timers{}}
}

// run drives the state machine until ctx ends. The recovery argument is set if the node's saved voting state was lost.
// Any error other than the context's means that the node's state cannot be trusted.
func (l *loop) run(ctx context.Context, recovery *hotshot.RecordRecovery) error {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	if err := l.step(hotshot.Input{Event: hotshot.Start{}}); err != nil {
		return err
	}
	if recovery != nil {
		if err := l.step(hotshot.Input{Event: *recovery}); err != nil {
			return err
		}
	}
	for {
		timer.Reset(l.timers.wait(l.now()))
		quick, quickJobs := l.quick.next()
		slow, slowJobs := l.slow.next()
		epochJob, epochQueue := l.epochJobs.next()
		read, readJobs := l.reads.next()
		urgent, urgentJobs := l.urgent.next()
		var err error
		select {
		case <-ctx.Done():
			return ctx.Err()
		case in := <-l.inputs:
			err = l.stepWaiting(in)
		case in := <-l.gossip:
			err = l.stepGossip(in)
		case e := <-l.events:
			err = l.stepWaiting(hotshot.Input{Event: e})
		case quickJobs <- quick:
			l.quick.taken()
		case slowJobs <- slow:
			l.slow.taken()
		case epochQueue <- epochJob:
			l.epochJobs.taken()
		case readJobs <- read:
			l.reads.taken()
		case urgentJobs <- urgent:
			l.urgent.taken()
		case <-timer.C:
			for _, t := range l.timers.due(l.now()) {
				if err = l.step(hotshot.Input{Event: hotshot.TimerFired{Timer: t}}); err != nil {
					break
				}
			}
		}
		if err != nil {
			return err
		}
	}
}

// worker runs jobs from one queue until ctx ends. An error from a job is fatal, because jobs report ordinary failures
// with an event or nil.
func (l *loop) worker(ctx context.Context, jobs <-chan job) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case j := <-jobs:
			if err := l.runJob(ctx, j); err != nil {
				return err
			}
		}
	}
}

func (l *loop) runJob(ctx context.Context, j job) error {
	event, err := j(ctx)
	if err != nil {
		return err
	}
	return l.deliverEvent(ctx, event)
}

// runUrgent starts each urgent job at once, until ctx ends or a job fails. A view has at most two proposals, and every
// request for a payload has a timeout, so few jobs run at a time.
func (l *loop) runUrgent(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	for {
		select {
		case <-ctx.Done():
			return cmp.Or(group.Wait(), ctx.Err())
		case j := <-l.urgent.jobs:
			group.Go(func() error { return l.runJob(ctx, j) })
		}
	}
}

// queueFor returns the queue for a job that a block's proposal or vote waits for.
func (l *loop) queueFor(b *types.Block, usual *jobQueue) *jobQueue {
	if b.WithHubs() {
		return &l.urgent
	}
	return usual
}

// maxGroupedInputs is the number of inputs after which waiting votes are signed, and timers and jobs get their turn.
const maxGroupedInputs = 64

// stepWaiting feeds an input to the state machine. In a fallback era, it adds the inputs that are already waiting, so
// that their votes share one write. The slower the disk, the more votes each write covers.
func (l *loop) stepWaiting(in hotshot.Input) error {
	for count := 1; ; count++ {
		var next hotshot.Input
		if count < maxGroupedInputs && !l.machine.Rank().Era.Steady() {
			next, in.More = l.poll()
		}
		if err := l.step(in); err != nil || !in.More {
			return err
		}
		in = next
	}
}

// step feeds one input to the state machine, followed by the signatures that it requests as a result.
func (l *loop) step(in hotshot.Input) error {
	for queue := []hotshot.Input{in}; len(queue) > 0; queue = queue[1:] {
		queue[0].NowMs = uint64(l.now().UnixMilli())
		effects, err := l.machine.Step(queue[0])
		if err != nil {
			return errors.Join(fmt.Errorf("consensus state machine: %w", err), l.storeEvidence(effects))
		}
		l.epoch.Store(uint64(l.machine.Rank().Epoch))
		for len(effects) > 0 {
			signatures := leadingStatements(effects)
			results, err := l.sign(signatures)
			if err != nil {
				return err
			}
			for _, result := range results {
				if s, ok := result.Event.(hotshot.Signed); ok {
					l.executor.signed(s)
				}
			}
			queue, effects = append(queue, results...), effects[len(signatures):]
			if len(effects) == 0 {
				break
			}
			if err := l.execute(effects[0], effects[1:]); err != nil {
				return err
			}
			effects = effects[1:]
		}
	}
	return nil
}

// storeEvidence stores the accusations of a step that has failed. It cannot queue them, because the workers stop too.
func (l *loop) storeEvidence(effects []hotshot.Effect) (err error) {
	for _, e := range effects {
		if a, ok := e.(hotshot.Accuse); ok {
			err = errors.Join(err, l.executor.accuse(a))
		}
	}
	return err
}

// leadingStatements returns the messages to sign for the consecutive Sign effects at the start of effects.
func leadingStatements(effects []hotshot.Effect) (statements []types.Statement) {
	for _, e := range effects {
		s, ok := e.(hotshot.Sign)
		if !ok {
			break
		}
		statements = append(statements, s.Statement)
	}
	return statements
}

// sign requests the signatures concurrently, so that a leader's proposal does not wait for its vote. This matters most
// with a remote signer.
func (l *loop) sign(statements []types.Statement) ([]hotshot.Input, error) {
	results := make([]hotshot.Input, len(statements))
	var group errgroup.Group
	for i, s := range statements {
		group.Go(func() error {
			sig, err := l.signer.Sign(s)
			if err != nil {
				return fmt.Errorf("sign consensus message: %w", err)
			}
			results[i].Event = hotshot.Signed{Statement: s, Sig: sig}
			return nil
		})
	}
	return results, group.Wait()
}

// execute executes one effect. The effects that follow it are in rest.
func (l *loop) execute(effect hotshot.Effect, rest []hotshot.Effect) error {
	switch e := effect.(type) {
	case hotshot.Store:
		return l.store(e)
	case hotshot.Persist:
		return errors.Join(l.persist(e, statementsToSign(rest)), l.executor.persisted(e.Record))
	case hotshot.Send:
		l.executor.send(e.To, e.Message)
	case hotshot.Broadcast:
		j, err := l.executor.broadcast(e.Message)
		l.quick.add(j)
		return err
	case hotshot.Relay:
		l.queueFor(e.Proposal.Block, &l.quick).add(l.executor.relay(e))
	case hotshot.ServeLeaves:
		l.urgent.add(l.executor.serveLeaves(e))
	case hotshot.PassHandOver:
		return l.executor.passHandOver(e)
	case hotshot.Gossip:
		l.executor.gossip(e)
	case hotshot.Forward:
		l.forwarded = true
	case hotshot.Decide:
		return l.executor.decide(e)
	default:
		l.start(effect)
	}
	return nil
}

// start executes an effect that cannot fail.
func (l *loop) start(effect hotshot.Effect) {
	switch e := effect.(type) {
	case hotshot.SetTimer:
		l.timers.set(e.Timer, l.now().Add(time.Duration(e.AfterMs)*time.Millisecond))
	case hotshot.BuildPayload:
		l.executor.buildPayload(e)
	case hotshot.PreparePayload:
		l.executor.preparePayload(e)
	case hotshot.ObtainShares:
		obtain := l.executor.obtainShare
		if e.Block.WithHubs() && e.Block.Slot.Lane != 0 {
			obtain = l.executor.obtainLanePayload
		}
		l.queueFor(e.Block, &l.slow).add(l.slow.retrying(obtain(e)))
	case hotshot.FetchOverdue:
		l.slow.add(l.executor.fetchOverdue(e))
	case hotshot.Certify:
		l.quick.add(l.executor.certify(e))
	case hotshot.FetchBlock:
		l.slow.add(l.executor.fetchBlock(e))
	case hotshot.Accuse:
		l.slow.add(func(context.Context) (hotshot.Event, error) { return nil, l.executor.accuse(e) })
	case hotshot.Reject:
		l.executor.reject(e)
	case hotshot.EnteredView:
		l.quick.add(l.executor.entered(e))
	case hotshot.GaveUpEra:
		l.executor.eraTimedOut(e)
	case hotshot.ReadTable:
		l.reads.add(l.executor.readTable(e))
	case hotshot.OpenEpoch:
		l.epochJobs.add(l.executor.openEpoch(e))
	case hotshot.UnsupportedProtocol:
		l.executor.outdated(e)
	case hotshot.FetchHandOver:
		l.epochJobs.add(l.executor.fetchHandOver(e))
	case hotshot.EvaluateBeacon:
		l.executor.evaluateBeacon(e)
	case hotshot.DealCoin:
		l.executor.dealCoin(e)
	case hotshot.FetchDealing:
		l.executor.fetchDealing(e)
	}
}

// store queues a block. Blocks are normally stored along with the voting state. A node that does not sign never writes
// that state, so a full queue is stored immediately.
func (l *loop) store(s hotshot.Store) error {
	if l.pendingBlocks = append(l.pendingBlocks, s); len(l.pendingBlocks) < maxPendingBlocks {
		return nil
	}
	err := l.executor.storeBlocks(l.pendingBlocks)
	l.pendingBlocks = l.pendingBlocks[:0]
	return err
}

// persist syncs two things: the data that a vote attests to (shares, payload and blocks), and the safety record with
// the statements that this step will sign. It usually syncs them concurrently, so a crash may keep one without the
// other. A missing block is then fetched from peers, and a block without its record was never voted for.
func (l *loop) persist(p hotshot.Persist, statements []types.Statement) error {
	blocks := l.pendingBlocks
	l.pendingBlocks = blocks[:0]
	var data errgroup.Group
	data.Go(func() error {
		if err := l.executor.storeBlocks(blocks); err != nil {
			return fmt.Errorf("store blocks and shares before signing: %w", err)
		}
		return nil
	})
	if slices.ContainsFunc(statements, needsDataFirst) && data.Wait() != nil {
		return data.Wait()
	}
	err := l.signer.Persist(hotshot.EncodeRecord(p.Record), statements...)
	return errors.Join(err, data.Wait())
}

// needsDataFirst reports whether a restarted node would vote for the statement's block without checking that it has the
// shares. dropVoteWithoutShares only covers the steady vote for another leader's block.
func needsDataFirst(s types.Statement) bool {
	vote, isVote := s.(types.Vote)
	_, isProposal := s.(types.Proposal)
	return isProposal || isVote && !vote.Slot.Era.Steady()
}

// statementsToSign returns the statements that will be signed before the next Persist effect.
func statementsToSign(rest []hotshot.Effect) (statements []types.Statement) {
	for _, e := range rest {
		switch s := e.(type) {
		case hotshot.Sign:
			statements = append(statements, s.Statement)
		case hotshot.Persist:
			return statements
		}
	}
	return statements
}
