package evidence

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// QuorumVotes returns the digests of the votes in j that a quorum of the table has signed. The operators in Guilty have
// contradicted each of them.
func (j *Joint) QuorumVotes(d types.Domain, table *committee.Committee) (votes []types.Hash) {
	for _, side := range []*SignedStatement{&j.A, &j.B} {
		_, isVote := side.Statement.(types.Vote)
		if w, err := table.Weight(side.Signers); isVote && err == nil && w >= table.Quorum() {
			votes = append(votes, d.Digest(side.Statement))
		}
	}
	return votes
}

// Ordinary returns a copy of j that only proves the offense of its two certificates, and no fork.
func (j *Joint) Ordinary() *Joint { return &Joint{A: j.A, B: j.B, ElectionPath: j.ElectionPath} }

// Forks returns the evidence that costs its offenders their entire allocation, with ForkTable set. That is the evidence
// against every quorum certificate that more than one third of the weight has contradicted. It leaves out a certificate
// that accuses no further operator, and the result does not depend on the order of the input. The caller must have
// verified the signatures with this table.
func Forks(d types.Domain, table *committee.Committee, joints []*Joint) (forks []*Joint) {
	against := map[types.Hash][]*Joint{}
	for _, j := range joints {
		if j = j.Ordinary(); j.Provable() && j.Conflict(d) == nil {
			for _, vote := range j.QuorumVotes(d, table) {
				against[vote] = append(against[vote], j)
			}
		}
	}
	offenders := map[types.Hash]types.Bitmap{}
	for vote, list := range against {
		if needed, all := cover(list); weightOf(table, all) >= table.Blocking() {
			against[vote], offenders[vote] = needed, all
		}
	}
	var accused types.Bitmap
	for _, vote := range slices.SortedFunc(maps.Keys(offenders), func(a, b types.Hash) int {
		return cmp.Or(cmp.Compare(weightOf(table, offenders[b]), weightOf(table, offenders[a])),
			len(against[a])-len(against[b]), a.Compare(b)) // Each piece of evidence costs several transactions.
	}) {
		if offenders[vote].Within(accused) {
			continue
		}
		accused = accused.Or(offenders[vote])
		for _, j := range against[vote] {
			if j.ForkTable.IsZero() { // Two quorums are in the lists of both votes.
				j.ForkTable = table.Commitment()
				forks = append(forks, j)
			}
		}
	}
	return forks
}

// cover returns a part of the evidence that accuses the same operators as all of it, and those operators.
func cover(joints []*Joint) (needed []*Joint, accused types.Bitmap) {
	slices.SortFunc(joints, largestFirst)
	for _, j := range joints {
		if guilty := j.Guilty(); !guilty.Within(accused) {
			needed, accused = append(needed, j), accused.Or(guilty)
		}
	}
	return needed, accused
}

// largestFirst orders evidence by its number of offenders, and then by its signers, because non-signers cost gas.
func largestFirst(a, b *Joint) int {
	if order := cmp.Or(b.Guilty().Count()-a.Guilty().Count(),
		b.A.Signers.Count()+b.B.Signers.Count()-a.A.Signers.Count()-a.B.Signers.Count()); order != 0 {
		return order
	}
	return bytes.Compare(a.Encode(), b.Encode())
}

// weightOf returns the weight of some signers of a quorum certificate, who are therefore in the table.
func weightOf(table *committee.Committee, operators types.Bitmap) types.Weight {
	w, _ := table.Weight(operators)
	return w
}

// Forks returns the result of the function Forks for all evidence that the epoch's certificates yield.
func (t *Transcript) Forks(epoch types.Epoch) ([]*Joint, error) {
	table, err := t.tables(epoch)
	if err != nil {
		return nil, err
	}
	all := t.contradictions(epoch)
	for _, j := range t.joints[epoch] {
		if j.Ordinary().Verify(t.domain, t.tables) == nil {
			all = append(all, j)
		}
	}
	return Forks(t.domain, table, all), nil
}
