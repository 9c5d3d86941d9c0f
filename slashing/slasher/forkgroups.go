package slasher

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// An offense is a fork if more than one third of the weight has contradicted its quorum certificate. That can take
// several pieces of evidence, which may arrive at different times. Each of them is then stored a second time as a fork,
// because its ordinary case may already have ended.

// storedJoint is a case of several operators with its decoded evidence.
type storedJoint struct {
	cases.Case
	*evidence.Joint
}

// storedJoints returns the cases of several operators in an epoch.
func (s *Slasher) storedJoints(epoch types.Epoch) (out []storedJoint) {
	for _, c := range s.d.Docket.Cases() {
		if c.Epoch != epoch || !evidence.IsJoint(c.Evidence) {
			continue
		}
		if j, err := evidence.DecodeJoint(c.Evidence); err == nil {
			out = append(out, storedJoint{c, j})
		}
	}
	return out
}

// forkGroup describes the stored forks against one quorum certificate, without those that were refused.
type forkGroup struct {
	pieces    int
	offenders types.Bitmap
	open      bool // Whether a piece has not ended.
	last      cases.Case
}

// forkGroups returns the groups of a stake table by their vote.
func (s *Slasher) forkGroups(table *committee.Committee) map[types.Hash]forkGroup {
	groups := map[types.Hash]forkGroup{}
	for _, c := range s.storedJoints(table.Epoch()) {
		if c.ForkTable != table.Commitment() || c.State == cases.Refused {
			continue
		}
		for _, vote := range c.QuorumVotes(s.d.Domain, table) {
			g := groups[vote]
			groups[vote] = forkGroup{g.pieces + 1, g.offenders.Or(c.Guilty()), g.open || !c.State.Ended(), c.Case}
		}
	}
	return groups
}

// tableAt is a stake table in one epoch.
type tableAt struct {
	epoch      types.Epoch
	commitment types.Hash
}

// groupsOf is like forkGroups, but reads the evidence store only once in each pass over it.
func (s *Slasher) groupsOf(table *committee.Committee) map[types.Hash]forkGroup {
	key := tableAt{table.Epoch(), table.Commitment()}
	if s.groups[key] == nil {
		s.groups[key] = s.forkGroups(table)
	}
	return s.groups[key]
}

// addForks stores the forks that verified evidence forms, alone or with stored evidence against the same certificate.
func (s *Slasher) addForks(ctx context.Context, j *evidence.Joint) error {
	related := []*evidence.Joint{j}
	for _, other := range s.storedJoints(j.Epoch()) {
		if sharesVote(j, other.Joint) {
			related = append(related, other.Ordinary())
		}
	}
	return s.weighInTables(ctx, j.Epoch(), related)
}

func sharesVote(a, b *evidence.Joint) bool {
	return slices.ContainsFunc([]types.Statement{a.A.Statement, a.B.Statement}, func(s types.Statement) bool {
		_, isVote := s.(types.Vote)
		return isVote && (s == b.A.Statement || s == b.B.Statement)
	})
}

// weighInTables stores the forks that some evidence forms in any table whose weights count for its epoch.
func (s *Slasher) weighInTables(ctx context.Context, epoch types.Epoch, joints []*evidence.Joint) error {
	tables, err := s.tables.standing(ctx, epoch)
	if err != nil {
		return err
	}
	if tables[0].root != nil {
		s.mu.Lock()
		s.provisional[epoch] = true
		s.mu.Unlock()
	}
	for _, table := range tables {
		valid := slices.DeleteFunc(slices.Clone(joints), func(j *evidence.Joint) bool {
			return s.tables.verifyWith(ctx, j, table.Committee) != nil
		})
		if err := s.storeForks(table.Committee, evidence.Forks(s.d.Domain, table.Committee, valid)); err != nil {
			return err
		}
	}
	return nil
}

// weighAgain repeats the search for forks in the epochs that had no final table, because an operator or the light
// client may now have a further one. It only returns disk errors.
func (s *Slasher) weighAgain(ctx context.Context) error {
	s.mu.Lock()
	epochs := slices.Collect(maps.Keys(s.provisional))
	clear(s.provisional)
	s.mu.Unlock()
	for _, epoch := range epochs {
		var joints []*evidence.Joint
		for _, c := range s.storedJoints(epoch) {
			joints = append(joints, c.Ordinary())
		}
		if err := s.weighInTables(ctx, epoch, joints); isDiskError(err) {
			return err
		} else if err != nil {
			s.mu.Lock()
			s.provisional[epoch] = true
			s.mu.Unlock()
		}
	}
	return nil
}

// storeForks stores a result of evidence.Forks, unless stored forks accuse all of its offenders with no more pieces.
// The two branches of a fork can contradict each other in every view, and one view is enough. However, offenders can
// first report themselves in many pieces, and each piece costs several transactions.
func (s *Slasher) storeForks(table *committee.Committee, forks []*evidence.Joint) error {
	if len(forks) == 0 {
		return nil
	}
	var accused types.Bitmap
	for _, g := range s.forkGroups(table) {
		if g.pieces <= len(forks) {
			accused = accused.Or(g.offenders)
		}
	}
	if !slices.ContainsFunc(forks, func(j *evidence.Joint) bool { return !j.Guilty().Within(accused) }) {
		return nil
	}
	for _, j := range forks {
		if _, err := s.storeJoint(j); err != nil {
			return err
		}
	}
	return nil
}

// followForks lets a case wait for a group of forks that makes it unnecessary, and closes it with that group's result.
// For an ordinary case, the group must accuse all of its offenders, because a fork takes everything. For a fork, it
// must also accuse those of the fork's own group, and have fewer pieces. It returns false if there is no such group.
func (s *Slasher) followForks(ctx context.Context, c cases.Case, t *jointCase) (bool, error) {
	if byWeight, err := s.slashesByWeight(ctx); err != nil || !byWeight {
		return false, err
	}
	if t.fork && len(t.j.QuorumVotes(s.d.Domain, t.table.Committee)) > 1 {
		return false, nil // Two QCs are a piece of two groups, so they could wait for themselves.
	}
	groups, waits := s.groupsOf(t.table.Committee), false
	for _, g := range groups {
		if !t.allies.Within(g.offenders) || t.fork && g.pieces >= groups[t.vote].pieces {
			continue
		}
		if !g.open {
			return true, s.mark(c.ID, cases.Mark{State: cases.Final, Tx: g.last.Tx, Block: g.last.Block,
				Detail: fmt.Sprintf("the accused are slashed for a fork in case %s", g.last.ID.Short())}, nil)
		}
		waits = true
	}
	return waits, nil
}

// awaitThird handles a fork whose offenders are all weighed, and are not a third yet. The fork waits for the rest of
// its group, and is refused if that is not enough, for example because a piece has expired.
func (s *Slasher) awaitThird(ctx context.Context, c cases.Case, t *jointCase, why error) error {
	if t.j.Branches != nil { // Proofs of finality do not count any more, so the certificates are weighed like others.
		if _, err := s.OfferJoint(ctx, t.j.Ordinary()); err != nil {
			return err
		}
	} else if w, err := t.table.Weight(t.allies); err != nil || w >= t.table.Blocking() {
		return why
	}
	return s.mark(c.ID, cases.Mark{State: cases.Refused, Detail: why.Error()}, nil)
}
