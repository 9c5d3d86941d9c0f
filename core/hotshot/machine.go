package hotshot

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// ErrState means that the node's own state is inconsistent. The caller must stop and preserve the data directory. Every
// error of Step wraps it.
var ErrState = errors.New("inconsistent consensus state")

// Machine is one operator's consensus state machine. It is not safe for concurrent use.
type Machine struct {
	cfg          Config
	genesis      types.Hash
	rules        ruleset
	committee    verify.Committee // committee of the epoch that the safety record is in
	self         types.OperatorIndex
	leaders      [8]viewLeader // leaders of recent views
	epochOpen    bool          // the committee of the safety record's epoch is known
	canSign      bool          // this node is in the committee and has its safety record
	recordLost   bool          // the safety record, which shows what the key has signed, is lost
	startedLost  bool          // the safety record was already lost when the machine was created
	awaitsCheck  bool          // the record counts as lost until RecordChecked arrives
	recoveryRank *types.Rank
	heldRecord   *Record // an intact safety record that the stored chain has not reached (see holdRecord)

	nowMs uint64
	out   outbox
	fatal error
	rec   Record // working copy of the safety record, of which each Persist gets a snapshot

	// The following fields belong to the pacemaker, which advances views.
	view            types.View // current view
	viewSinceMs     uint64     // when the view's timer started
	pace            pace
	timeouts        []*types.TimeoutMsg // each signer's timeout for its highest view
	timeoutsChanged bool                // the timeouts must be counted again
	ownTimeout      *types.TimeoutMsg   // this node's signed timeout for the current view or era
	progress        eraProgress

	complaints    complaints
	following     following
	alive         map[types.OperatorIndex]signOfLife // latest vote of each suspended operator
	eraTimeouts   []*types.TimeoutMsg                // requests for the leaderless fallback, by signer
	lanes         lanes
	election      election                       // cached result of electionOf
	eraAnsweredMs map[types.OperatorIndex]uint64 // when each lagging operator was last sent a common coin

	forks           forks
	storedBlocks    []*types.Block // blocks from disk, until Start processes them
	candidates      []*blockNode   // proposals of the current view, at most two
	highestProposal types.View     // highest view for which a proposal has arrived

	ballots  map[types.Slot]*ballot
	weights  []types.Weight // stake of each committee member
	trees    [4]slotTree    // aggregation trees of recent views
	treeVote *types.VoteMsg // this node's latest vote that used the tree
	// calls holds the latest slot for which each operator has asked for this node's vote directly.
	calls  map[types.OperatorIndex]types.Slot
	relays relayState
	hubs   hubState

	gossip  gossipState
	overdue overdueState

	pending     pendingProposal
	evidence    evidenceWindow
	l1          l1Chain
	epochChange epochChange
	roots       roots
	beacons     map[types.Hash]beacon.Output // VDF results of this node and its peers, by input
}

// New creates a machine from the state on the node's disk. The first input must be Start.
func New(cfg Config, rec DiskState) (*Machine, error) { return newMachine(cfg, rec, defaultRules) }

func newMachine(cfg Config, found DiskState, rules ruleset) (*Machine, error) {
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("invalid consensus configuration: %w", err)
	}
	if cfg.TreeFrom == 0 {
		cfg.TreeFrom = committee.TreeFrom
	}
	if cfg.ExchangeUpTo == 0 {
		cfg.ExchangeUpTo = committee.ExchangeUpTo
	}
	m := &Machine{cfg: cfg, genesis: cfg.Genesis.Hash(), rules: rules, storedBlocks: found.Blocks,
		beacons: make(map[types.Hash]beacon.Output), recordLost: found.Record == nil || cfg.AwaitRecordCheck,
		startedLost: found.Record == nil, awaitsCheck: cfg.AwaitRecordCheck}
	m.rec = *NewRecord(m.genesis)
	if found.Record != nil {
		m.rec = *found.Record
	}
	m.forks = newForks(&cfg, m.genesis, found.Tip)
	m.holdRecord()
	if err := m.alignEpoch(found.HandOver); err != nil {
		return nil, err
	}
	m.resetEpoch()
	com, ok := cfg.Committees.Committee(m.rec.Epoch)
	switch first := cfg.Params.First(m.rec.Epoch); {
	case ok && !cfg.supports(com.Protocol()):
		return nil, fmt.Errorf("epoch %d uses protocol %d, which this release cannot run on this network; upgrade it",
			m.rec.Epoch, com.Protocol())
	case ok && m.forks.tip.block.Height+1 >= first:
		m.joinCommittee(com)
	case m.rec.Epoch == 0 || m.forks.tip.block.Height >= first:
		return nil, fmt.Errorf("%w: the stake table of epoch %d is missing", ErrState, m.rec.Epoch)
	}
	return m, nil
}

// alignEpoch moves the safety record to the epoch of the stored chain if the record is lost or older than the chain.
func (m *Machine) alignEpoch(h *types.HandOverMsg) error {
	tip := m.forks.tip
	e := m.cfg.Params.EpochOf(tip.block.Height)
	if tip.agenda.Now.Epoch != e {
		return fmt.Errorf("%w: the epoch schedule stored at height %d belongs to epoch %d", ErrState, tip.block.Height,
			tip.agenda.Now.Epoch)
	}
	if m.rec.Epoch < e {
		if h == nil || h.Into != e {
			return fmt.Errorf("%w: the safety record is in epoch %d and the chain is in epoch %d, but the handover "+
				"is missing",
				ErrState, m.rec.Epoch, e)
		}
		m.rec.enterEpoch(h, m.rules.openingQC(h))
	}
	if m.rec.Epoch > 0 && m.rec.HandOver == nil {
		return fmt.Errorf("%w: the safety record of epoch %d has no handover", ErrState, m.rec.Epoch)
	}
	return nil
}

// Rank returns the current epoch, era and view.
func (m *Machine) Rank() types.Rank { return m.slotOf(m.view).Rank() }

// Step processes one input and returns the effects that the caller must perform, in order. An error is permanent, and
// every later call returns it too. The only effects that can accompany an error are of type Accuse, because the
// certificate that reveals a fork is also the evidence of it.
func (m *Machine) Step(in Input) ([]Effect, error) {
	if m.fatal != nil {
		return nil, m.fatal
	}
	m.nowMs = in.NowMs
	err := m.handle(in)
	if err == nil {
		err = m.applyRules(in.More)
	}
	if err != nil {
		m.fatal = err
		return m.out.accusations(), err
	}
	return m.out.flush(&m.rec, &m.rules, m.recordLost), nil
}

func (m *Machine) handle(in Input) error {
	switch e := in.Event.(type) {
	case Start:
		return m.start()
	case Received:
		return m.onMessage(in.From, e)
	case Gossiped:
		return m.onGossiped(in.From, e)
	case LanePayloadStored:
		m.onLanePayload(e)
	case OverdueStored:
		m.onOverdueStored(e)
	case Voted:
		m.onVoted(in.From, e.Claim.Value())
	case Certified:
		return m.onCertified(e)
	case Signed:
		return m.onSigned(e)
	case SharesAvailable:
		m.forks.markAvailable(e.Block)
	case Payload:
		m.onPayload(e)
	case BlocksFetched:
		return m.onFetched(in.From, e.Blocks)
	case L1Finalized:
		m.l1.add(e.L1, m.nowMs)
	case TimerFired:
		return m.onTimer(e.Timer)
	case TableRead:
		m.onTableRead(e)
	case EpochOpened:
		return m.onEpochOpened(e.Epoch)
	case Behind:
		m.noteLaterEpoch(in.From, e.Epoch)
	case ProtocolReady:
		m.onProtocolReady(e)
	case CoinDealt:
		m.onCoinDealt(e)
	case BeaconEvaluated:
		return m.onBeacon(e)
	case RecordRecovery:
		m.onRecordRecovery(e.Max)
	case RecordChecked:
		return m.onRecordChecked(e)
	case WaitingTransactions:
		m.onWaiting(e.Transactions)
	}
	return nil
}

func (m *Machine) onMessage(from Peer, in Received) error {
	msg := in.Message.Value()
	if h, ok := msg.(*types.HandOverMsg); ok {
		return m.onHandOver(from, h)
	}
	if !m.epochOpen || msg.Epoch() != m.rec.Epoch {
		return m.onOtherEpoch(from, msg)
	}
	if !m.adoptLanes(carriedTC(msg)) {
		m.reject(from, verify.OtherLanes)
		return nil
	}
	switch msg := msg.(type) {
	case *types.ProposalMsg:
		return m.onProposal(from, msg, in.block)
	case *types.TimeoutMsg:
		return m.onTimeout(from, msg)
	case *types.TCMsg:
		return m.onTC(from, &msg.TC)
	case *types.QCMsg:
		if err := m.onCoin(from, msg.Coin, nil); err != nil || !m.epochOpen {
			return err
		}
		if err := m.onQC(from, &msg.QC); err != nil {
			return err
		}
		m.forwardQC(&msg.QC)
	case *types.TimeoutPartMsg:
		return m.onTimeoutPart(from, &msg.Part)
	case *types.CoinMsg:
		return m.onCoin(from, &msg.Coin, msg.Best)
	case *types.LaneDoneMsg:
		m.onFallbackMessage(from, msg, msg.Cert.Slot.Era)
	case *types.CoinShareMsg:
		m.onFallbackMessage(from, msg, msg.Body.Era)
	}
	return nil
}

// applyRules applies every rule whose conditions hold. It runs after each event, so the order of events does not
// matter.
func (m *Machine) applyRules(moreInputs bool) error {
	// Check for an era timeout first, because a TC formed from the same timeouts would hide the reason for it.
	if m.timeoutsChanged {
		if err := m.checkEscalation(); err != nil {
			return err
		}
	}
	if err := m.countTimeouts(); err != nil {
		return err
	}
	if err := m.checkEscalation(); err != nil {
		return err
	}
	if err := m.combineCoin(); err != nil {
		return err
	}
	if err := m.releaseRecord(); err != nil {
		return err
	}
	m.tryRecovery()
	m.serveGroups()
	m.rules.passOnLanes(m)
	if !m.canSign {
		return nil
	}
	if err := m.checkEraTimeouts(); err != nil {
		return err
	}
	if err := m.checkHubs(); err != nil {
		return err
	}
	m.propose()
	if !moreInputs || m.rec.Era.Steady() {
		m.voteForCandidates()
	}
	return m.complain()
}

// start loads the stored blocks and signs the last statements again, because the previous run may have crashed between
// Persist and Send.
func (m *Machine) start() error {
	slices.SortStableFunc(m.storedBlocks, func(a, b *types.Block) int {
		// The empty blocks that close an epoch have the same height as its last block, so compare ranks too.
		return cmp.Or(cmp.Compare(a.Height, b.Height), a.Slot.Rank().Compare(b.Slot.Rank()))
	})
	for _, b := range m.storedBlocks {
		if b.Slot.Epoch > m.rec.Epoch {
			break // The safety record and its end-of-epoch proof are lost, so fetch the proof and these blocks.
		}
		if _, err := m.addBlock("", b, b.Hash()); err != nil {
			return err
		}
	}
	m.storedBlocks = nil
	m.out.stores = m.out.stores[:0] // The loaded blocks are already on disk, so do not store them again.
	m.evaluateBeacons(&m.forks.tip.agenda)
	if !m.epochOpen {
		return m.decideLastBlock("")
	}
	m.following.restarted = m.rec.Era > 0 // The record does not show why the earlier eras ended.
	m.gossip.era.sinceMs, m.gossip.era.progressMs = m.nowMs, m.nowMs
	if m.forks.tip.block.Height > 0 {
		m.overdue.firstRound = m.currentRound() + 1
	}
	m.restartView()
	m.dealCoin()
	return m.resumeRecord()
}

// resumeRecord applies the certificates in the safety record, and signs its last statements again. It does nothing for
// the record of a new epoch.
func (m *Machine) resumeRecord() error {
	q := m.rec.HighQC
	if err := m.onQC("", &q); err != nil {
		return err
	}
	if b := m.rec.Lanes[1]; b != nil {
		m.onLaneQC(&b.Cert)
	}
	if m.epochOpen && m.forks.tip.block.Height == m.cfg.Params.Last(m.rec.Epoch) {
		m.noteLaterEpoch("", m.rec.Epoch+1) // other nodes have the proof that this epoch has ended
	}
	if !m.epochOpen || !m.canSign {
		return nil
	}
	return m.resumeSigning()
}

func (m *Machine) resumeSigning() error {
	for _, b := range []*types.Block{m.rec.Proposed, m.rec.Lanes[0], m.rec.Lanes[1]} {
		if b == nil || !m.isCurrent(b.Slot.Epoch, b.Slot.Era) || b.Slot.View < m.view {
			continue
		}
		hash := b.Hash()
		m.forks.markProposed(hash)
		if _, err := m.addBlock("", b, hash); err != nil {
			return err
		}
		m.forks.markAvailable(hash) // the payload shares were on disk before the block was proposed
		m.addCandidate("", hash)
		m.noteProposal(b.Slot)
		m.sign(types.Proposal{Slot: b.Slot, Block: hash})
		m.resendLaneVote(b.Slot, hash) // this node also votes for its own fallback blocks
	}
	if m.usesHubs() {
		for _, v := range m.rec.LaneVotes {
			m.sign(v)
		}
	}
	if v := m.rec.Vote; v != nil && m.isCurrent(v.Slot.Epoch, v.Slot.Era) && v.Slot.View+1 >= m.view {
		m.sign(*v)
	}
	switch t := m.rec.Timeout; {
	case t != nil && m.isCurrent(t.Body.Epoch, t.Body.Era) && (t.Body.View == m.view || t.Body.View == types.ViewEra):
		m.sign(t.Body)
	case m.view == 0 && m.rec.Era > 0:
		// The previous run crashed after it recorded the common coin that ended a fallback era, but before it timed out
		// view 0 of the new era (Rule R11).
		return m.timeOutView()
	}
	return nil
}

// noteProposal updates the highest view for which a proposal has arrived.
func (m *Machine) noteProposal(s types.Slot) {
	if s.Era.Steady() {
		m.highestProposal = max(m.highestProposal, s.View)
	}
}

// onSigned sends the message whose signature has just been created.
func (m *Machine) onSigned(e Signed) error {
	switch s := e.Statement.(type) {
	case types.Proposal:
		if b := m.rec.Proposed; isProposalOf(b, s) {
			m.sendProposal(&types.ProposalMsg{Block: b, Sig: e.Sig, HandOver: m.openingHandOver()}, s.Block)
		}
		m.sendLaneBlock(s, e.Sig)
	case types.Coin:
		return m.sendCoinShare(s, e.Sig)
	case types.Toss:
		return m.sendCoinShare(types.Coin(s), e.Sig)
	case types.Election:
		if m.isCurrent(s.Epoch, s.Era) {
			m.publishStatement(s, e.Sig)
		}
	case types.Complaint:
		if m.isCurrent(s.Epoch, s.Era) {
			m.publishStatement(s, e.Sig)
		}
	case types.Vote:
		if !m.isCurrent(s.Slot.Epoch, s.Slot.Era) {
			return nil
		}
		vote := &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: s, Signer: m.self, Sig: e.Sig}}
		if s.Slot.Lane != 0 {
			m.lanes.ownVotes[s.Slot] = vote
		}
		m.sendVote(vote)
	case types.Timeout:
		return m.sendTimeout(s, e.Sig)
	}
	return nil
}

// sign requests a signature. outbox.flush ensures that the safety record is persisted first.
func (m *Machine) sign(s types.Statement) { m.out.signs = append(m.out.signs, Sign{s}) }

func (m *Machine) slotOf(v types.View) types.Slot {
	return types.Slot{Epoch: m.rec.Epoch, Era: m.rec.Era, View: v}
}

// isCurrent reports whether the machine is in the given epoch and era.
func (m *Machine) isCurrent(e types.Epoch, s types.Era) bool {
	return m.epochOpen && e == m.rec.Epoch && s == m.rec.Era
}

func (m *Machine) reject(from Peer, r verify.Reason) {
	m.out.add(Reject{from, r})
}
