package sim

import (
	"fmt"
	"unique"

	"github.com/espresso-avs/espresso/core/types"
)

// statementLog records the statements that each operator has signed, and detects slashable offenses among them.
type statementLog struct {
	w        *Simulation
	epochs   []map[types.Epoch]*epochStatements
	offenses []string // An offense of each operator, or "" if none was found.
}

// epochStatements holds the statements that one key signed in one epoch. No offense spans epochs.
type epochStatements struct {
	votes     map[types.Slot]unique.Handle[types.Vote]
	more      map[types.Vote]struct{} // Votes other than the first in their slot.
	timeouts  map[types.Timeout]struct{}
	proposals map[types.Slot]types.Hash
}

func newStatementLog(w *Simulation) statementLog {
	n := len(w.cfg.Operators.members)
	b := statementLog{w: w, offenses: make([]string, n)}
	for range n {
		b.epochs = append(b.epochs, map[types.Epoch]*epochStatements{})
	}
	return b
}

func (l *statementLog) statementsOf(op types.OperatorIndex, e types.Epoch) *epochStatements {
	p := l.epochs[op][e]
	if p == nil {
		p = &epochStatements{map[types.Slot]unique.Handle[types.Vote]{}, map[types.Vote]struct{}{},
			map[types.Timeout]struct{}{}, map[types.Slot]types.Hash{}}
		l.epochs[op][e] = p
		delete(l.epochs[op], e-4) // Old epochs are no longer needed.
	}
	return p
}

// add records a statement and checks it against the operator's earlier statements.
func (l *statementLog) add(op types.OperatorIndex, s types.Statement) {
	switch s := s.(type) {
	case types.Vote:
		p := l.statementsOf(op, s.Slot.Epoch)
		first, known := p.votes[s.Slot]
		if _, again := p.more[s]; again || known && first.Value() == s {
			return
		}
		if known {
			l.offenses[op] = fmt.Sprintf("E1: two votes for %s", s.Slot)
			p.more[s] = struct{}{}
		} else {
			p.votes[s.Slot] = unique.Make(s)
		}
		for t := range p.timeouts {
			l.checkUnderReporting(op, s, t)
		}
	case types.Timeout:
		p := l.statementsOf(op, s.Epoch)
		if _, again := p.timeouts[s]; again {
			return
		}
		p.timeouts[s] = struct{}{}
		for _, v := range p.votes {
			l.checkUnderReporting(op, v.Value(), s)
		}
		for v := range p.more {
			l.checkUnderReporting(op, v, s)
		}
	case types.Proposal:
		p := l.statementsOf(op, s.Slot.Epoch)
		if first, known := p.proposals[s.Slot]; known && first != s.Block {
			l.offenses[op] = fmt.Sprintf("E2: two proposals for %s", s.Slot)
		}
		p.proposals[s.Slot] = s.Block
	}
}

// checkUnderReporting detects offense E3: a timeout that reports a lower rank than the QC extended by a block that the
// signer voted for at the same or an earlier slot in the epoch. A vote for the second block of a fallback chain only
// counts if the coin elects that chain and the timeout is in a later era.
func (l *statementLog) checkUnderReporting(op types.OperatorIndex, v types.Vote, t types.Timeout) {
	at := types.Rank{Epoch: t.Epoch, Era: t.Era, View: t.View}
	if v.Slot.Rank().Compare(at) > 0 || !t.High.Less(v.Justify) {
		return
	}
	counts := v.Slot.Lane == 0 || v.Slot.View == 1 || t.Era > v.Slot.Era &&
		l.w.elected(t.Epoch, v.Slot.Era) == v.Slot.Lane
	if counts {
		l.offenses[op] = fmt.Sprintf("E3: the timeout for %s reports high QC %s, but the vote for %s has justify %s",
			at, t.High, v.Slot,
			v.Justify)
	}
}

func (l *statementLog) offenseOf(op types.OperatorIndex) string { return l.offenses[op] }

// offenders returns the operators for which the log proves an offense.
func (l *statementLog) offenders() (slashable types.Bitmap) {
	for i, why := range l.offenses {
		if why != "" {
			slashable = slashable.With(types.OperatorIndex(i))
		}
	}
	return slashable
}

// addMessage records every signature in a message that an honest replica accepted.
func (l *statementLog) addMessage(m types.Message) {
	switch m := m.(type) {
	case *types.ProposalMsg:
		l.addSigned(m.Block.Slot.Epoch, m.Block.Header.Proposer, m.Statement())
		l.addQC(&m.Block.Cert)
		l.addTC(m.Block.TC)
	case *types.VoteMsg:
		l.addSigned(m.Body.Slot.Epoch, m.Signer, m.Body)
	case *types.TimeoutMsg:
		l.addSigned(m.Body.Epoch, m.Signer, m.Body)
		l.addQC(&m.Cert)
		l.addTC(m.LastTC)
	case *types.TCMsg:
		l.addTC(&m.TC)
	case *types.QCMsg:
		l.addQC(&m.QC)
	case *types.LaneDoneMsg:
		l.addQC(&m.Cert)
	case *types.CoinMsg:
		if m.Best != nil {
			l.addQC(m.Best)
		}
	case *types.HandOverMsg:
		l.addQC(&m.HandOver.First)
		l.addQC(&m.HandOver.Second)
	}
}

// addSigned records a statement by member i of epoch e's committee.
func (l *statementLog) addSigned(e types.Epoch, i types.OperatorIndex, s types.Statement) {
	l.add(l.w.epochs[e].operatorOf[i], s)
}

func (l *statementLog) addQC(q *types.QC) {
	for i := range q.Signers.All() {
		l.addSigned(q.Slot.Epoch, i, q.Vote())
	}
}

func (l *statementLog) addTC(t *types.TC) {
	if t == nil {
		return
	}
	for g := range t.Groups {
		for i := range t.Groups[g].Signers.All() {
			l.addSigned(t.Epoch, i, t.Timeout(&t.Groups[g]))
		}
	}
	l.addQC(&t.Highest)
}
