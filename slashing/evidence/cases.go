package evidence

import (
	"bytes"
	"cmp"
	"slices"
	"sort"

	"github.com/espresso-avs/espresso/core/types"
)

// Cases returns evidence for every offense that the collected signatures prove in an epoch, one per evidence ID. It
// prefers individual signatures to certificates, because the contract can verify those directly. The result is sorted,
// so it does not depend on the order in which messages were added.
func (t *Transcript) Cases(epoch types.Epoch) ([]*Evidence, error) {
	table, err := t.tables(epoch)
	if err != nil {
		return nil, err
	}
	found := map[types.Hash]*Evidence{}
	for _, e := range slices.Concat(t.findDoubleSigners(epoch), t.findUnderReports(epoch), t.findHiddenLanes(epoch)) {
		id := e.ID(table.Member(e.Operator).Operator)
		if old := found[id]; old == nil || e.hasSingleSigners() && !old.hasSingleSigners() {
			found[id] = e
		}
	}
	out := make([]*Evidence, 0, len(found))
	for _, e := range found {
		out = append(out, e)
	}
	slices.SortFunc(out, func(a, b *Evidence) int { return bytes.Compare(a.Encode(), b.Encode()) })
	return out, nil
}

// findDoubleSigners returns evidence against each operator that signed two different votes or proposals for one slot
// (offenses E1 and E2).
func (t *Transcript) findDoubleSigners(epoch types.Epoch) (out []*Evidence) {
	for p, signed := range t.bySlot {
		if p.slot.Epoch != epoch || len(signed) < 2 {
			continue
		}
		for operator, own := range t.digests(signed) {
			if len(own) < 2 {
				continue
			}
			slices.SortFunc(own, compare)
			if e, err := New(t.domain, p.kind, operator, own[0].SignedStatement, own[1].SignedStatement); err == nil {
				out = append(out, e)
			}
		}
	}
	return out
}

// digestedStatement is a signed statement with its digest.
type digestedStatement struct {
	SignedStatement
	digest types.Hash
}

// compare orders individual signatures before certificates, and then by digest and bytes.
func compare(a, b digestedStatement) int {
	return cmp.Or(cmp.Compare(signedByMany(a.SignedStatement), signedByMany(b.SignedStatement)),
		a.digest.Compare(b.digest), bytes.Compare(a.Sig[:], b.Sig[:]), bytes.Compare(a.Signers, b.Signers))
}

func signedByMany(s SignedStatement) int {
	if s.Signers.Count() == 1 {
		return 0
	}
	return 1
}

// digests returns, for each operator, the preferred signed statement for every digest that it signed.
func (t *Transcript) digests(signed []SignedStatement) map[types.OperatorIndex][]digestedStatement {
	out := map[types.OperatorIndex][]digestedStatement{}
	for _, s := range signed {
		candidate := digestedStatement{s, t.domain.Digest(s.Statement)}
		for operator := range s.Signers.All() {
			own := out[operator]
			at := slices.IndexFunc(own, func(o digestedStatement) bool { return o.digest == candidate.digest })
			switch {
			case at < 0:
				out[operator] = append(own, candidate)
			case compare(candidate, own[at]) < 0:
				own[at] = candidate
			}
		}
	}
	return out
}

// votesByRank holds one operator's votes, sorted by rank (epoch, era and view). Among the votes up to ranks[i], best[i]
// is the one whose block carries the highest parent certificate (justify).
type votesByRank struct {
	ranks []types.Rank
	best  []digestedStatement
}

func (v *votesByRank) bestUpTo(r types.Rank) (digestedStatement, bool) {
	n := sort.Search(len(v.ranks), func(i int) bool { return r.Less(v.ranks[i]) })
	if n == 0 {
		return digestedStatement{}, false
	}
	return v.best[n-1], true
}

// findUnderReports returns evidence against each operator whose timeout reports a highest QC that is lower than the
// parent QC of a block that it voted for earlier (offense E3).
func (t *Transcript) findUnderReports(epoch types.Epoch) (out []*Evidence) {
	single, all := t.votesOfOperators(epoch, true), t.votesOfOperators(epoch, false)
	for _, o := range t.timeouts[epoch] {
		timeout := o.Statement.(types.Timeout)
		rank := types.Rank{Epoch: timeout.Epoch, Era: timeout.Era, View: timeout.View}
		for operator := range o.Signers.All() {
			for _, votes := range []map[types.OperatorIndex]*votesByRank{single, all} {
				l := votes[operator]
				if l == nil {
					continue
				}
				vote, ok := l.bestUpTo(rank)
				if !ok || checkUnderReport(vote.Statement.(types.Vote), timeout, nil) != nil {
					continue
				}
				if e, err := New(t.domain, LyingTimeout, operator, vote.SignedStatement, o); err == nil {
					out = append(out, e)
					break
				}
			}
		}
	}
	return out
}

// findHiddenLanes is like findUnderReports, for votes for the second block of a lane that the timeout names as elected.
func (t *Transcript) findHiddenLanes(epoch types.Epoch) (out []*Evidence) {
	for p, votes := range t.bySlot {
		if p.kind != TwoVotes || p.slot.Epoch != epoch || !needsCoin(types.Vote{Slot: p.slot}) {
			continue
		}
		for _, o := range t.timeouts[epoch] {
			timeout := o.Statement.(types.Timeout)
			for _, v := range votes {
				if timeout.Era > p.slot.Era && timeout.High.Less(v.Statement.(types.Vote).Justify) {
					found, _ := accuseCommonSigners(t.domain, v, o, t.lanes[timeout.Elected]) // Most are no offense.
					out = append(out, found...)
				}
			}
		}
	}
	slices.SortFunc(out, func(a, b *Evidence) int { return bytes.Compare(a.Encode(), b.Encode()) })
	return out
}

// votesOfOperators returns each operator's votes that could show that one of its timeouts under-reported its highest QC
// (offense E3). If single is true, it ignores certificates.
func (t *Transcript) votesOfOperators(epoch types.Epoch, single bool) map[types.OperatorIndex]*votesByRank {
	var votes []digestedStatement
	for p, signed := range t.bySlot {
		if p.kind != TwoVotes || p.slot.Epoch != epoch || p.slot.Lane != 0 && p.slot.View != 1 {
			continue
		}
		for _, s := range signed {
			if s.Statement.(types.Vote).Justify.Epoch == epoch && (!single || s.Signers.Count() == 1) {
				votes = append(votes, digestedStatement{s, t.domain.Digest(s.Statement)})
			}
		}
	}
	slices.SortFunc(votes, func(a, b digestedStatement) int {
		return cmp.Or(slotOf(a.Statement).Rank().Compare(slotOf(b.Statement).Rank()), compare(a, b))
	})
	out := map[types.OperatorIndex]*votesByRank{}
	for _, v := range votes {
		for operator := range v.Signers.All() {
			l := out[operator]
			if l == nil {
				l = &votesByRank{}
				out[operator] = l
			}
			top := v
			if n := len(l.best); n > 0 && !l.best[n-1].Statement.(types.Vote).Justify.Less(v.Statement.(types.Vote).
				Justify) {
				top = l.best[n-1]
			}
			l.ranks, l.best = append(l.ranks, slotOf(v.Statement).Rank()), append(l.best, top)
		}
	}
	return out
}

// contradictions pairs each of the epoch's quorum certificates with the statements that may contradict it.
func (t *Transcript) contradictions(epoch types.Epoch) (all []*Joint) {
	for _, a := range t.qcs[epoch] {
		for _, b := range t.bySlot[signingSlot{TwoVotes, a.Slot}] {
			if b.Statement != a.Vote() {
				all = append(all, NewJoint(t.domain, certificate(&a)[0], b))
			}
		}
		for _, o := range t.timeouts[epoch] {
			if o.Statement.(types.Timeout).High.Less(a.Justify) {
				path := electionPath(a.Vote(), o.Statement, t.lanes[electedBy(o.Statement)])
				all = append(all, &Joint{A: certificate(&a)[0], B: o, ElectionPath: path})
			}
		}
	}
	return all
}

// Joints returns multi-operator evidence that covers every operator that the epoch's certificates incriminate. Each
// element adds at least one operator. If the transcript has two different final blocks at one height in the epoch, the
// elements have Branches. The result does not depend on the order in which messages were added.
func (t *Transcript) Joints(epoch types.Epoch) ([]*Joint, error) {
	all := slices.Concat(t.joints[epoch], t.contradictions(epoch))
	branches := t.branches(epoch)
	if branches != nil {
		for i, j := range all {
			all[i] = j.WithBranches(branches[0], branches[1])
		}
	}
	all = slices.DeleteFunc(all, func(j *Joint) bool { return j.Conflict(t.domain) != nil })
	slices.SortFunc(all, largestFirst)
	var named types.Bitmap
	var out []*Joint
	for _, j := range all {
		guilty := j.Guilty()
		if named.And(guilty).Count() == guilty.Count() || j.Verify(t.domain, t.tables) != nil {
			continue
		}
		for i := range guilty.All() {
			named = named.With(i)
		}
		out = append(out, j)
	}
	return out, nil
}

// branches returns the lowest pair of different final blocks at the same height, or nil if the epoch has no fork.
func (t *Transcript) branches(epoch types.Epoch) *[2]Branch {
	list := slices.Clone(t.finals[epoch])
	slices.SortFunc(list, func(a, b Branch) int {
		return cmp.Or(cmp.Compare(a.Height, b.Height), a.Block.Compare(b.Block),
			cmp.Compare(a.Cert.Slot.Lane, b.Cert.Slot.Lane), a.Cert.Block.Compare(b.Cert.Block)) // Steady ones first.
	})
	isFinal := func(b *Branch) bool {
		if b.Endorsement = nil; b.Cert.Slot.Lane != 0 {
			b.Endorsement = t.endorse(b.Cert.Slot)
		}
		return b.Cert.Slot.Lane == 0 || b.Endorsement != nil
	}
	for i, a := range list {
		for _, b := range list[i+1:] {
			if b.Height != a.Height {
				break
			}
			if a.Block != b.Block && isFinal(&a) && isFinal(&b) {
				return &[2]Branch{a, b}
			}
		}
	}
	return nil
}
