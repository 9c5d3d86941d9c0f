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

// ErrState says that this node's own state contradicts itself: stop and keep the disk. Every error of Step wraps it.
var ErrState = errors.New("the node's own state cannot be trusted")

// Machine is one operator's part in consensus. It is not safe for concurrent use: one goroutine owns it.
type Machine struct {
	cfg          Config
	genesis      types.Hash
	rules        ruleset
	committee    verify.Committee // of rec.Epoch
	self         types.OperatorIndex
	leaders      [8]viewLeader // leaders of recent views
	epochOpen    bool          // the record's epoch has begun here: its committee is known
	canSign      bool          // this node is in the committee and has its record
	recordLost   bool          // it has none
	recoveryRank *types.Rank

	nowMs uint64
	out   outbox
	fatal error
	rec   Record // the working copy; every Persist hands out a snapshot

	// Pacemaker.
	view            types.View // current
	viewSinceMs     uint64     // when its timer began
	pace            pace
	timeouts        []*types.TimeoutMsg // by signer, its highest view
	timeoutsChanged bool                // timeouts or view changed
	ownTimeout      *types.TimeoutMsg   // of the current view or, after it was given up, of the era; once signed
	progress        eraProgress

	complaints    complaints
	alive         map[types.OperatorIndex]signOfLife // suspended operators
	eraTimeouts   []*types.TimeoutMsg                // by signer
	lanes         lanes
	eraAnsweredMs map[types.OperatorIndex]uint64 // when an operator in an earlier era was told how it ended

	forks           forks
	storedBlocks    []*types.Block // until Start
	candidates      []*blockNode   // proposals of the current view, at most two
	highestProposal types.View     // highest view of a proposal that came

	ballots    map[types.Slot]*ballot
	weights    []types.Weight // of the committee
	trees      [4]slotTree    // of recent views
	treeVote   *types.VoteMsg // the last vote that went up a tree
	calledSlot types.Slot     // whose next leader called for this node's vote

	pending     pendingProposal
	evidence    evidenceWindow
	l1          l1Chain
	epochChange epochChange
	roots       roots
	beacons     map[types.Hash]beacon.Output // evaluated here, by input
}

// New makes a machine from what its node's disk holds. The first input must be Start.
func New(cfg Config, rec DiskState) (*Machine, error) { return newMachine(cfg, rec, theRules) }

func newMachine(cfg Config, found DiskState, rules ruleset) (*Machine, error) {
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("check the machine's configuration: %w", err)
	}
	if cfg.TreeFrom == 0 {
		cfg.TreeFrom = committee.TreeFrom
	}
	if cfg.ExchangeUpTo == 0 {
		cfg.ExchangeUpTo = committee.ExchangeUpTo
	}
	m := &Machine{cfg: cfg, genesis: cfg.Genesis.Hash(), rules: rules, storedBlocks: found.Blocks,
		beacons: make(map[types.Hash]beacon.Output), recordLost: found.Record == nil}
	m.rec = *NewRecord(m.genesis)
	if found.Record != nil {
		m.rec = *found.Record
	}
	m.forks = newForks(&cfg, m.genesis, found.Tip)
	if err := m.alignEpoch(found.HandOver); err != nil {
		return nil, err
	}
	m.resetEpoch()
	com, ok := cfg.Committees.Committee(m.rec.Epoch)
	switch first := cfg.Params.First(m.rec.Epoch); {
	case ok && m.forks.tip.block.Height+1 >= first:
		m.joinCommittee(com)
	case m.rec.Epoch == 0 || m.forks.tip.block.Height >= first:
		return nil, fmt.Errorf("%w: no stake table of epoch %d", ErrState, m.rec.Epoch)
	}
	return m, nil
}

// alignEpoch brings record and chain together. A node without its record, or with one that is older than its chain,
// stands in the epoch of its chain.
func (m *Machine) alignEpoch(h *types.HandOverMsg) error {
	tip := m.forks.tip
	e := m.cfg.Params.EpochOf(tip.block.Height)
	if tip.agenda.Now.Epoch != e {
		return fmt.Errorf("%w: the agenda stored at height %d is of epoch %d", ErrState, tip.block.Height,
			tip.agenda.Now.Epoch)
	}
	if m.rec.Epoch < e {
		if h == nil || h.Into != e {
			return fmt.Errorf("%w: the record is in epoch %d, the chain in %d, and the hand-over into it is missing",
				ErrState, m.rec.Epoch, e)
		}
		m.rec.enterEpoch(h, m.rules.openingQC(h))
	}
	if m.rec.Epoch > 0 && m.rec.HandOver == nil {
		return fmt.Errorf("%w: the record of epoch %d has no hand-over", ErrState, m.rec.Epoch)
	}
	return nil
}

// Rank is the current view, for status pages.
func (m *Machine) Rank() types.Rank { return m.slotOf(m.view).Rank() }

// Step takes one input and returns what must now be done, in order. An error is final: the machine does nothing any
// more.
func (m *Machine) Step(in Input) ([]Effect, error) {
	if m.fatal != nil {
		return nil, m.fatal
	}
	m.nowMs = in.NowMs
	err := m.handle(in)
	if err == nil {
		err = m.applyRules()
	}
	if err != nil {
		m.fatal = err
		return nil, err
	}
	return m.out.flush(&m.rec, &m.rules, m.recordLost), nil
}

func (m *Machine) handle(in Input) error {
	switch e := in.Event.(type) {
	case Start:
		return m.start()
	case Received:
		return m.onMessage(in.From, e)
	case Voted:
		m.onClaim(in.From, e.Claim.Value())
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
		return m.onQC(from, &msg.QC)
	case *types.CoinMsg:
		return m.onCoin(from, &msg.Coin, msg.Best)
	case *types.LaneDoneMsg:
		m.onFallbackMessage(from, msg, msg.Cert.Slot.Era)
	case *types.CoinShareMsg:
		m.onFallbackMessage(from, msg, msg.Body.Era)
	}
	return nil
}

// applyRules does what the rules allow now: it runs after every event, so no rule waits for a particular one.
func (m *Machine) applyRules() error {
	if m.timeoutsChanged { // a complaint more may be enough company, and the certificate that it makes would hide why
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
	m.tryRecovery()
	if !m.canSign {
		return nil
	}
	m.propose()
	m.voteForCandidates()
	return m.complain()
}

// start brings the stored blocks back and signs the last statements again: the run before may have ended between
// Persist and Send.
func (m *Machine) start() error {
	slices.SortStableFunc(m.storedBlocks, func(a, b *types.Block) int {
		// closing blocks share a height
		return cmp.Or(cmp.Compare(a.Height, b.Height), a.Slot.Rank().Compare(b.Slot.Rank()))
	})
	for _, b := range m.storedBlocks {
		if b.Slot.Epoch > m.rec.Epoch {
			break // the record is lost that knew the hand-over: it comes from peers, and these blocks after it
		}
		if _, err := m.addBlock("", b, b.Hash()); err != nil {
			return err
		}
	}
	m.storedBlocks = nil
	m.out.stores = m.out.stores[:0] // they come from the store
	m.evaluateBeacons(&m.forks.tip.agenda)
	if !m.epochOpen {
		return m.decideLastBlock("")
	}
	m.restartView()
	m.dealCoin()
	q := m.rec.HighQC
	if err := m.onQC("", &q); err != nil {
		return err
	}
	if b := m.rec.Lanes[1]; b != nil {
		m.onLaneQC(&b.Cert)
	}
	if m.epochOpen && m.forks.tip.block.Height == m.cfg.Params.Last(m.rec.Epoch) {
		m.noteLaterEpoch("", m.rec.Epoch+1) // its hand-over is known to others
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
		m.forks.markAvailable(hash) // the builder's shares were on disk before it proposed
		m.addCandidate("", hash)
		m.noteProposal(b.Slot)
		m.sign(types.Proposal{Slot: b.Slot, Block: hash})
		m.resendLaneVote(b.Slot, hash) // one's own vote for one's own lane
	}
	if v := m.rec.Vote; v != nil && m.isCurrent(v.Slot.Epoch, v.Slot.Era) && v.Slot.View+1 >= m.view {
		m.sign(*v)
	}
	switch t := m.rec.Timeout; {
	case t != nil && m.isCurrent(t.Body.Epoch, t.Body.Era) && (t.Body.View == m.view || t.Body.View == types.ViewEra):
		m.sign(t.Body)
	case m.view == 0 && m.rec.Era > 0:
		return m.giveUpView() // Rule R11: the run before ended between the coin and this
	}
	return nil
}

// noteProposal notes the highest view of a proposal that came.
func (m *Machine) noteProposal(s types.Slot) {
	if s.Era.Steady() {
		m.highestProposal = max(m.highestProposal, s.View)
	}
}

// onSigned sends what has its signature now.
func (m *Machine) onSigned(e Signed) error {
	switch s := e.Statement.(type) {
	case types.Proposal:
		if b := m.rec.Proposed; isProposalOf(b, s) {
			m.out.add(Broadcast{&types.ProposalMsg{Block: b, Sig: e.Sig, HandOver: m.openingHandOver()}})
		}
		m.sendLaneBlock(s, e.Sig)
	case types.Coin:
		return m.sendCoinShare(s, e.Sig)
	case types.Toss:
		return m.sendCoinShare(types.Coin(s), e.Sig)
	case types.Vote:
		if !m.isCurrent(s.Slot.Epoch, s.Slot.Era) {
			return nil
		}
		m.sendVote(&types.VoteMsg{Signed: types.Signed[types.Vote]{Body: s, Signer: m.self, Sig: e.Sig}})
	case types.Timeout:
		return m.sendTimeout(s, e.Sig)
	}
	return nil
}

// sign asks for a signature; the record that covers it is persisted before (outbox.take).
func (m *Machine) sign(s types.Statement) { m.out.signs = append(m.out.signs, Sign{s}) }

func (m *Machine) slotOf(v types.View) types.Slot {
	return types.Slot{Epoch: m.rec.Epoch, Era: m.rec.Era, View: v}
}

// isCurrent reports whether something of this epoch and era is meant.
func (m *Machine) isCurrent(e types.Epoch, s types.Era) bool {
	return m.epochOpen && e == m.rec.Epoch && s == m.rec.Era
}

func (m *Machine) reject(from Peer, r verify.Reason) {
	m.out.add(Reject{from, r})
}

// outbox puts one step's effects in order: blocks to store, one Persist, the signatures that it protects, then the
// rest.
type outbox struct {
	stores, signs, rest []Effect
	persist             bool // the record changed in a way that must outlive this step
}

func (o *outbox) add(e Effect) { o.rest = append(o.rest, e) }

// dropSigns takes back what this step asked to have signed and what its record does not have any more: there is one
// timeout in it, and one vote of a steady era.
func (o *outbox) dropSigns(old func(types.Statement) bool) {
	o.signs = slices.DeleteFunc(o.signs, func(e Effect) bool {
		s, ok := e.(Sign)
		return ok && old(s.Statement)
	})
}

func isTimeout(s types.Statement) bool {
	_, ok := s.(types.Timeout)
	return ok
}

func isSteadyVote(s types.Statement) bool {
	v, ok := s.(types.Vote)
	return ok && v.Slot.Lane == 0
}

func (o *outbox) flush(r *Record, rules *ruleset, lost bool) []Effect {
	all := make([]Effect, 0, len(o.stores)+1+len(o.signs)+len(o.rest))
	all = append(all, o.stores...)
	if (len(o.signs) > 0 || o.persist) && !lost {
		snapshot := rules.persisted(*r)
		all = append(append(all, Persist{&snapshot}), o.signs...)
	}
	all = append(all, o.rest...)
	*o = outbox{stores: o.stores[:0], signs: o.signs[:0], rest: o.rest[:0]}
	return all
}
