package hotshot

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// maxGroups is the maximum number of groups in an encoded timeout certificate. A group holds the signers that reported
// the same high QC rank.
const maxGroups = 256

// timeoutSum collects verified timeouts of one view, both single and aggregated. The caller must not add a signer
// twice.
type timeoutSum struct {
	signers types.Bitmap
	groups  map[types.Rank]*timeoutGroup
}

// timeoutGroup holds the timeouts that report the same high QC rank.
type timeoutGroup struct {
	signers types.Bitmap
	sigs    []types.Signature
	first   types.Bitmap // the signers of sigs[0]
	cert    *types.QC    // certificate of that rank, or nil if only the lower groups of aggregates have reported it
}

func (s *timeoutSum) group(high types.Rank) *timeoutGroup {
	if s.groups == nil {
		s.groups = map[types.Rank]*timeoutGroup{}
	}
	g := s.groups[high]
	if g == nil {
		g = &timeoutGroup{}
		s.groups[high] = g
	}
	return g
}

func (s *timeoutSum) addTimeout(t *types.TimeoutMsg) {
	g := s.group(t.Body.High)
	if g.cert == nil {
		g.cert = &t.Cert
	}
	if len(g.sigs) == 0 {
		g.first = types.NewBitmap(t.Signer)
	}
	g.signers, g.sigs, s.signers = g.signers.With(t.Signer), append(g.sigs, t.Sig), s.signers.With(t.Signer)
}

func (s *timeoutSum) addPart(part *types.TC) {
	for i := range part.Groups {
		from := &part.Groups[i]
		g := s.group(from.High)
		if g.cert == nil && i == len(part.Groups)-1 {
			g.cert = &part.Highest
		}
		if len(g.sigs) == 0 {
			g.first = from.Signers
		}
		g.signers, g.sigs, s.signers = g.signers.Or(from.Signers), append(g.sigs, from.Sig), s.signers.Or(from.Signers)
	}
}

// dropRareRanks removes the ranks with the least stake from the sum, until usualRanks are left or the spare stake is
// used up. It keeps the highest rank, whose certificate is known. Any quorum of timeouts forms a valid TC.
func (s *timeoutSum) dropRareRanks(spare types.Weight, stakeOf func(types.Bitmap) types.Weight) {
	ranks, stakes := slices.SortedFunc(maps.Keys(s.groups), types.Rank.Compare), map[types.Rank]types.Weight{}
	ranks = ranks[:len(ranks)-1]
	for _, r := range ranks {
		stakes[r] = stakeOf(s.groups[r].signers)
	}
	slices.SortStableFunc(ranks, func(a, b types.Rank) int { return cmp.Compare(stakes[a], stakes[b]) })
	for ; len(s.groups) > usualRanks && stakes[ranks[0]] <= spare; ranks = ranks[1:] {
		spare -= stakes[ranks[0]]
		delete(s.groups, ranks[0])
	}
	s.signers = nil
	for _, g := range s.groups {
		s.signers = s.signers.Or(g.signers)
	}
}

// aggregateTimeouts combines timeouts into the form of a certificate for view v, whatever their weight. The result has
// one group of signers for each reported high QC rank, in ascending order, and includes the certificate of the last
// group. It is nil if there is no such group or certificate.
func (m *Machine) aggregateTimeouts(s *timeoutSum, v types.View) (*types.TC, error) {
	ranks := slices.SortedFunc(maps.Keys(s.groups), types.Rank.Compare)
	elected, _ := m.electionOf(m.rec.Era) // No timeout is counted while the lanes are unknown.
	tc := &types.TC{Epoch: m.rec.Epoch, Era: m.rec.Era, View: v, Elected: elected.root}
	var highest *types.QC
	for _, high := range ranks[max(0, len(ranks)-maxGroups):] {
		g := s.groups[high]
		sig, err := m.cfg.Crypto.Aggregate(g.sigs)
		if err != nil {
			return nil, fmt.Errorf("%w: aggregate verified timeouts: %w", ErrState, err)
		}
		// Byzantine keys can be chosen to sum to zero, and their aggregate never verifies. Omit such a group, because
		// it would invalidate the whole certificate. It cannot contain an honest signer.
		signers := g.signers
		if sig == (types.Signature{}) {
			if !m.usesHubs() || high != ranks[len(ranks)-1] {
				continue
			}
			// A hub only gets aggregates, so it may lack the certificates of all lower ranks.
			signers, sig = g.first, g.sigs[0]
		}
		tc.Groups, highest = append(tc.Groups, types.TCGroup{High: high, Signers: signers, Sig: sig}), g.cert
	}
	if highest == nil {
		return nil, nil
	}
	tc.Highest, tc.Coin = *highest, m.coinFor(highest)
	return tc, nil
}

// weightOf returns the stake of the signers of verified timeouts.
func (m *Machine) weightOf(tc *types.TC) (w types.Weight) {
	for i := range tc.Groups {
		for signer := range tc.Groups[i].Signers.All() {
			w += m.weights[signer]
		}
	}
	return w
}
