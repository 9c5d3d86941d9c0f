package slasher

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/evidencesource/branches"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// roundsPerForkRead is the number of polls after which a known fork is read again, because a missing certificate or
// stake table may have become available.
const roundsPerForkRead = 16

// finalTip is the end of an operator's chain.
type finalTip struct {
	branches.Tip
	from         Source
	certificates []types.Message  // They accompany the commit of a lane.
	conflict     *branches.Commit // The commit on another branch that has stopped the operator, or nil.
}

// tipOf returns an operator's height and its latest commit, which may be that of a fallback era.
func tipOf(ctx context.Context, from Source) finalTip {
	tip := finalTip{Tip: branches.Tip{Node: chainSource{from}}, from: from}
	if c, err := from.Latest(ctx); err == nil {
		tip.Commit = c
	}
	if source, ok := from.(FallbackSource); ok {
		c, certificates, err := source.FallbackCommit(ctx)
		if err == nil && (tip.Commit == nil || c.Parent.Height > tip.Commit.Parent.Height) {
			tip.Commit = c
		}
		tip.certificates = certificates
	}
	// A block that a handover has decided may have neither kind of commit.
	if height, err := (chainSource{from}).height(ctx); err == nil {
		tip.Height = height
	} else if tip.Commit != nil {
		tip.Height = tip.Commit.Parent.Height
	}
	if n, ok := from.(Node); ok {
		tip.conflict, _ = branches.FetchConflict(ctx, n.Node) // Almost every node has none.
	}
	return tip
}

// tips returns the tips of the operators that have seen a commit, in the order of among.
func (s *Slasher) tips(ctx context.Context, among []*failover.Member[operator]) (tips []finalTip) {
	request := func(ctx context.Context, o operator) (finalTip, error) { return tipOf(ctx, o.source), nil }
	for _, got := range failover.All(ctx, s.operators.group, among, request) {
		if got.Value.Height > 0 || got.Value.conflict != nil {
			tips = append(tips, got.Value)
		}
	}
	return tips
}

// findForks checks whether two operators have finalized different blocks at the same height, or a conflicting commit
// has stopped one.
func (s *Slasher) findForks(ctx context.Context, among []*failover.Member[operator]) error {
	// The group's order changes, but the rotation below needs a fixed one.
	slices.SortFunc(among, func(a, b *failover.Member[operator]) int { return a.Endpoint.index - b.Endpoint.index })
	tips := s.tips(ctx, among)
	if len(tips) == 0 {
		return nil
	}
	s.nextComparison++
	for _, tip := range tips {
		if err := s.readConflict(ctx, tip, &voters{s.operators.group, among}); err != nil {
			return err
		}
	}
	// Each round compares a different operator with all the others. That limits the number of requests, and a dishonest
	// operator cannot hide a fork between two honest ones.
	one, others := tips[s.nextComparison%len(tips)], &voters{s.operators.group, among}
	// Only one fork per round is read from all operators. In a fixed order, an invented one could always win.
	for _, i := range rand.Perm(len(tips)) {
		other := tips[i]
		if other.from == one.from {
			continue
		}
		if err := s.compareOperators(ctx, one, other, others); errors.Is(err, ErrDisk) {
			return err
		} else if err != nil {
			s.d.Log.Debug().Err(err).Stringer("one", one.from).Stringer("other", other.from).
				Msg("could not compare two operators' chains to check for a fork")
		}
	}
	return nil
}

// voters are the operators that may have voted on a branch without deciding it.
type voters struct {
	group   *failover.Group[operator]
	unasked []*failover.Member[operator]
}

// request returns the certificates that all operators have stored for a fork. Only the first call makes requests.
func (v *voters) request(ctx context.Context, fork *branches.Fork) (found []types.Message) {
	request := func(ctx context.Context, o operator) ([]types.Message, error) {
		list, _ := fork.Request(ctx, chainSource{o.source}) // Full nodes and older releases lack the route.
		return list, nil
	}
	for _, got := range failover.All(ctx, v.group, v.unasked, request) {
		found = append(found, got.Value...)
	}
	v.unasked = nil
	return found
}

// compareOperators collects evidence from the branches of two operators, if their chains differ.
func (s *Slasher) compareOperators(ctx context.Context, a, b finalTip, others *voters) error {
	ctx, cancel := context.WithTimeout(ctx, 10*s.set.Timeout)
	defer cancel()
	part, err := branches.Diverge(ctx, a.Tip, b.Tip)
	if err != nil || part == 0 {
		return err
	}
	seen := forkKey{part, min(a.Height, b.Height, part+blocksAboveFork), a.from, b.from}
	last, known := s.forks[seen]
	if known && s.nextComparison < last+roundsPerForkRead {
		return nil
	}
	if !known {
		s.d.Log.Error().Uint64("height", uint64(part)).Stringer("one", a.from).Stringer("other", b.from).
			Msg("fork detected: two operators decided different blocks")
	}
	s.forks[seen] = s.nextComparison
	err = s.offerFork(ctx, part, a, b, others)
	if err != nil && !errors.Is(err, ErrDisk) {
		s.d.Log.Warn().Err(err).Uint64("height", uint64(part)).Msg("cannot collect the evidence of a fork yet")
		return nil
	}
	return err
}

// forkKey identifies a fork between two operators whose evidence has already been collected, with the range of heights
// that was compared.
type forkKey struct {
	part, top  types.Height
	one, other Source
}

// offerFork collects the certificates of two branches that diverge at a height, and stores all evidence that they
// yield.
func (s *Slasher) offerFork(ctx context.Context, part types.Height, a, b finalTip, others *voters) error {
	byWeight, err := s.slashesByWeight(ctx)
	if err != nil {
		return err
	}
	r := s.newForkReader(ctx, a.from)
	fork, err := branches.Locate(ctx, part, a.Tip, b.Tip)
	r.problems = append(r.problems, err)
	all := *others
	r.readCertificates(ctx, &fork, others, a, b)
	r.readHandOvers(ctx, fork.Epoch, part, a, b, all)
	r.readHandOvers(ctx, fork.Epoch, part, b, a, all)
	if !byWeight {
		r.readFinality(ctx, part, a)
		r.readFinality(ctx, part, b)
	}
	if err := errors.Join(r.problems...); err != nil {
		s.d.Log.Debug().Err(err).Uint64("height", uint64(part)).Msg("some proofs of a fork are missing or invalid")
	}
	var errs []error
	for epoch := range r.epochs {
		errs = append(errs, s.offerAll(ctx, r.Transcript, r.tables, epoch))
	}
	return errors.Join(errs...)
}

// forkReader collects the certificates of a fork. It continues after an error, because other blocks may have the
// certificates that are needed.
type forkReader struct {
	*evidence.Transcript
	tables   tableFunc
	epochs   map[types.Epoch]bool
	problems []error
}

// newForkReader returns a reader with the stake tables of one branch. Both branches have the same table in the epoch in
// which they first contradict each other.
func (s *Slasher) newForkReader(ctx context.Context, from Source) *forkReader {
	tables := s.tables.along(ctx, from)
	r := &forkReader{Transcript: evidence.NewTranscript(s.d.Domain, tables), tables: tables,
		epochs: map[types.Epoch]bool{}}
	// Operators also report certificates that are in neither chain.
	for _, c := range s.d.Docket.Cases() {
		if j, err := evidence.DecodeJoint(c.Evidence); err == nil && j.Kind() != evidence.Fork {
			r.AddJoint(j)
		}
	}
	return r
}

func (r *forkReader) note(from Source, err error) {
	if err != nil {
		r.problems = append(r.problems, fmt.Errorf("%s: %w", from, err))
	}
}

func (r *forkReader) addAll(list []types.Message) {
	for _, m := range list {
		r.problems = append(r.problems, r.Add(m))
	}
}

// readCertificates adds the lower commit of two branches, and the certificates that contradict it. It turns to the
// other operators if those at the tips do not have enough.
func (r *forkReader) readCertificates(ctx context.Context, fork *branches.Fork, others *voters, tips ...finalTip) {
	r.epochs[fork.Epoch] = true
	r.addAll(fork.Certificates)
	for _, tip := range tips {
		stored, err := fork.Request(ctx, tip)
		r.problems = append(r.problems, err)
		r.addAll(slices.Concat(tip.certificates, stored))
	}
	if r.lacksFork(fork.Epoch) {
		r.addAll(others.request(ctx, fork))
	}
}

// lacksFork reports whether more certificates are needed to prove a fork of an epoch.
func (r *forkReader) lacksFork(epoch types.Epoch) bool {
	forks, err := r.Forks(epoch)
	return err == nil && len(forks) == 0
}

// offerAll stores the evidence that a transcript has for an epoch, starting with the forks.
func (s *Slasher) offerAll(ctx context.Context, t *evidence.Transcript, tables tableFunc, epoch types.Epoch) error {
	table, err := tables(epoch)
	if err != nil {
		return err
	}
	forks, err := t.Forks(epoch)
	if err != nil {
		return err
	}
	if err := s.storeForks(table, forks); err != nil {
		return err
	}
	joints, err := t.Joints(epoch)
	if err != nil {
		return err
	}
	for _, j := range joints {
		if _, err := s.OfferJoint(ctx, j); err != nil {
			return err
		}
	}
	cases, err := t.Cases(epoch)
	if err != nil {
		return err
	}
	for _, e := range cases {
		if !e.Provable() {
			continue // Multi-operator evidence already covers this offense.
		}
		if _, err := s.Offer(ctx, e); err != nil {
			return err
		}
	}
	return nil
}
