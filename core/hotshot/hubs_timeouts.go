package hotshot

import (
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// This file sends timeouts through the hubs (Rules R4 and R5). An operator sends its timeout to the hubs of its group.
// Each of them sends the group's aggregate to a few collectors, which build the certificate and send it to all hubs. If
// the view still has not ended one view timeout later, the aggregates go to all hubs, so one working hub per group is
// enough.
//
// Operators do not join the timeouts of others. An operator that is in an earlier view gets the certificate that it
// lacks from its hubs, and then times out by its own timer.

// timeoutCollectors is the number of hubs that build the timeout certificate of a view.
const timeoutCollectors = 8

// usualRanks is the number of high QC ranks that a timeout certificate may have, unless its view has timed out twice.
// Each rank adds a bitmap of the whole committee to the next proposal. A few dozen faulty leaves could otherwise report
// different ranks, and make every such proposal too large to upload within its view.
const usualRanks = 4

// groupTimeouts is a hub's state for the timeouts of the current view.
type groupTimeouts struct {
	sent     map[int]int // the number of signers in the last aggregate of each group that this node serves
	best     map[int]weighedTimeouts
	weight   types.Weight // the stake of best
	omitted  types.Bitmap // signers that the certificate could not include, and whose stake no longer counts
	waiting  bool         // TimerPart is set
	expiries int          // how often the view's timer has expired
}

// weighedTimeouts is a verified aggregate of one group's timeouts, with the stake of its signers.
type weighedTimeouts struct {
	part   *types.TC
	weight types.Weight
}

// sendTimeoutToHubs sends this node's timeout to the hubs of its group. The first copy omits the attachments for
// lagging receivers, which would triple the download of every hub. A hub sends further copies to its silent leaves too,
// because a new member may not know that the epoch has started.
func (m *Machine) sendTimeoutToHubs(again bool) {
	t, silent := m.ownTimeout, []types.OperatorIndex(nil)
	if again || t.Cert.Slot.Era < m.rec.Era { // The certificate of a lane is only valid with its coin.
		t = m.timeoutMessage()
	}
	if again {
		silent = slices.DeleteFunc(slices.Clone(m.hubs.leaves), func(i types.OperatorIndex) bool {
			return m.hubs.timeouts[i] != nil
		})
	}
	m.sendToOthers(t, m.ownHubs(), silent)
	m.addGroupTimeout(t)
}

// addGroupTimeout handles a verified timeout from a group that this node serves, and ignores all others.
func (m *Machine) addGroupTimeout(t *types.TimeoutMsg) {
	if _, serves := m.hubs.groupServing(t.Signer); !serves || t.Body.View == types.ViewEra {
		return
	}
	if t.Body.View < m.view {
		m.answerLaggard(t.Signer)
	} else if old := m.hubs.timeouts[t.Signer]; old == nil || old.Body.View < t.Body.View {
		m.hubs.timeouts[t.Signer], m.timeoutsChanged = t, true
	}
}

// answerLaggard sends the certificate that started the current view to an operator that is in an earlier one, at most
// twice per view timeout. At the start of a view it sends nothing, because the last third of the timeouts is always
// late, and announceView will reach their signers.
func (m *Machine) answerLaggard(i types.OperatorIndex) {
	last, told := m.hubs.answerMs[i]
	if told && !m.hasPassed(last, m.cfg.TauMs/2) || !m.hasPassed(m.viewSinceMs, m.cfg.TauMs/4) {
		return
	}
	if cert := m.viewCertificate(); cert != nil {
		m.hubs.answerMs[i] = m.nowMs
		m.sendToOthers(cert, []types.OperatorIndex{i})
	}
}

// countGroupTimeouts sends the aggregates of groups that have timed out completely, schedules those of the others, and
// builds the certificate once the aggregates have a quorum.
func (m *Machine) countGroupTimeouts() error {
	for m.timeoutsChanged && m.hubs.isHub {
		m.timeoutsChanged = false
		if err := m.sendGroupTimeouts(false); err != nil {
			return err
		}
		if err := m.formTCFromGroups(); err != nil {
			return err
		}
	}
	m.timeoutsChanged = false
	return nil
}

// sendGroupTimeouts sends the aggregate of each served group that has new timeouts for the current view. Unless the
// wait is over, it only does so for groups that are complete.
func (m *Machine) sendGroupTimeouts(waitIsOver bool) error {
	v := &m.hubs.view.timeouts
	for _, group := range m.hubs.groups {
		var list []*types.TimeoutMsg
		first, end := m.hubs.all.Members(group)
		for i := first; i < end; i++ {
			if t := m.hubs.timeouts[i]; t != nil && t.Body.View == m.view {
				list = append(list, t)
			}
		}
		switch {
		case len(list) <= v.sent[group]:
		case waitIsOver || len(list) == int(end-first):
			if err := m.sendTimeoutsOf(group, list); err != nil {
				return err
			}
		case !v.waiting:
			v.waiting = true
			m.out.add(SetTimer{Timer{TimerPart, m.slotOf(m.view)}, max(1, m.cfg.TauMs/16)})
		}
	}
	return nil
}

func (m *Machine) sendTimeoutsOf(group int, list []*types.TimeoutMsg) error {
	var sum timeoutSum
	for _, t := range list {
		sum.addTimeout(t)
	}
	v := &m.hubs.view.timeouts
	if v.sent == nil {
		v.sent = map[int]int{}
	}
	v.sent[group] = len(list)
	part, err := m.aggregateTimeouts(&sum, m.view)
	if part == nil {
		return err
	}
	to := m.hubs.all.All()
	if v.expiries < 2 {
		to = m.hubs.all.Collectors("timeouts", uint64(m.view), timeoutCollectors)
	}
	m.sendToOthers(&types.TimeoutPartMsg{Part: *part}, to)
	m.keepGroupTimeouts(group, part)
	return nil
}

// onHubPartTimer sends the timeouts that have arrived since the last aggregate.
func (m *Machine) onHubPartTimer() error {
	m.hubs.view.timeouts.waiting = false
	return m.sendGroupTimeouts(true)
}

// repeatGroupTimeouts runs whenever the view's timer expires. Starting with the second time, it sends this hub's
// aggregates again, to all hubs.
func (m *Machine) repeatGroupTimeouts() error {
	v := &m.hubs.view.timeouts
	if v.expiries++; !m.hubs.isHub || v.expiries < 2 {
		return nil
	}
	clear(v.sent)
	m.timeoutsChanged = true // The limit of usualRanks has ended.
	return m.sendGroupTimeouts(true)
}

// onGroupTimeouts handles a verified aggregate from another hub. Its signers must belong to one group, so that the
// retained aggregates never overlap.
func (m *Machine) onGroupTimeouts(from Peer, part *types.TC) error {
	if err := m.onCoin(from, part.Coin, nil); err != nil || !m.epochOpen {
		return err
	}
	if err := m.onQC(from, &part.Highest); err != nil || !m.isCurrent(part.Epoch, part.Era) || !m.hubs.isHub {
		return err
	}
	var sum timeoutSum
	sum.addPart(part)
	group, ok := m.hubs.all.GroupOfAll(sum.signers)
	switch {
	case !ok:
		m.reject(from, verify.OtherSubtree)
	case !m.rules.namesOwnLanes(m, part.Era, part.Elected):
		m.reject(from, verify.OtherLanes)
	case part.View == m.view:
		m.keepGroupTimeouts(group, part)
	case part.View < m.view:
		operator, _ := from.Operator()
		if i, member := m.committee.Index(operator); member && slices.Contains(m.hubs.all.Of(group), i) {
			m.answerLaggard(i)
		}
	}
	return nil
}

// keepGroupTimeouts retains an aggregate if it is the heaviest of its group.
func (m *Machine) keepGroupTimeouts(group int, part *types.TC) {
	v, weight := &m.hubs.view.timeouts, types.Weight(0)
	for i := range part.Groups {
		weight += m.countedStake(part.Groups[i].Signers)
	}
	if v.best == nil {
		v.best = map[int]weighedTimeouts{}
	}
	if old := v.best[group].weight; old < weight {
		v.best[group], v.weight, m.timeoutsChanged = weighedTimeouts{part, weight}, v.weight+weight-old, true
	}
}

// countedStake returns the stake of the signers of verified timeouts, except for those that have been omitted.
func (m *Machine) countedStake(signers types.Bitmap) (stake types.Weight) {
	for i := range signers.All() {
		if !m.hubs.view.timeouts.omitted.Has(i) {
			stake += m.weights[i]
		}
	}
	return stake
}

// formTCFromGroups ends the current view if the aggregates have a quorum, and sends the certificate to the other hubs.
func (m *Machine) formTCFromGroups() error {
	v, view := &m.hubs.view.timeouts, m.view
	if v.weight < m.committee.Quorum() {
		return nil
	}
	var sum timeoutSum
	for group := range m.hubs.all.Groups() {
		if part := v.best[group].part; part != nil {
			sum.addPart(part)
		}
	}
	sum.dropRareRanks(v.weight-m.committee.Quorum(), m.countedStake)
	if len(sum.groups) > usualRanks && v.expiries < 2 {
		return nil
	}
	if err := m.certifyTimeouts(&sum, view); err != nil || !m.epochOpen {
		return err
	}
	if m.view == view {
		return m.discountOmittedSigners(&sum)
	}
	if tc := m.rec.HighTC; tc != nil && tc.View == view {
		m.sendToHubs(&types.TCMsg{TC: *tc}, m.leaderOn(m.head(), m.slotOf(m.view)))
	}
	return nil
}

// discountOmittedSigners handles aggregates that have a quorum, but whose certificate has none. Faulty signers can
// cause that with signatures that cancel out, or with too many different ranks (see aggregateTimeouts). They could
// otherwise displace honest aggregates forever. The hubs resend their aggregates after the next view timeout.
func (m *Machine) discountOmittedSigners(sum *timeoutSum) error {
	tc, err := m.aggregateTimeouts(sum, m.view)
	var included timeoutSum
	if tc != nil {
		included.addPart(tc)
	}
	v := &m.hubs.view.timeouts
	for i := range sum.signers.All() {
		if !included.signers.Has(i) {
			v.omitted = v.omitted.With(i)
		}
	}
	v.best, v.weight = nil, 0
	return err
}
