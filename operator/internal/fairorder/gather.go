package fairorder

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/p2p"
)

var errNoQuorum = errors.New("operators with two thirds of the stake did not sign in time")

// round is one attempt to gather a quorum's signatures.
type round struct {
	com      verify.Committee
	protocol p2p.Protocol
	serve    p2p.Serve // answers the request for this operator
	request  []byte
	// usable reports whether a signature with this time can be used now. It keeps a dishonest operator from delaying a
	// list by signing a time in the future.
	usable    func(timeMs uint64) bool
	statement func(timeMs uint64) types.Statement
}

// signature is one operator's response.
type signature struct {
	signer   types.OperatorIndex
	timeMs   uint64
	sig      types.Signature
	verified bool
}

// gather sends a request to every operator, and returns the verified signatures of a quorum, grouped by time.
func (s *Service) gather(ctx context.Context, r *round) ([]fair.Group, error) {
	responses := make(chan signature, r.com.N())
	for i := range types.OperatorIndex(r.com.N()) {
		s.tasks.Go(func() { s.ask(ctx, r, i, responses) })
	}
	timeout, ticker := time.After(requestTimeout), time.NewTicker(fair.TickMs*time.Millisecond)
	defer ticker.Stop()
	var all []signature
	var weight types.Weight
	for weights := r.com.Weights(); ; {
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-timeout:
			return nil, errNoQuorum
		case <-ticker.C: // a signature from a fast clock may have become usable
		case response := <-responses:
			all, weight = append(all, response), weight+weights[response.signer]
		}
		if weight < r.com.Quorum() {
			continue
		}
		if chosen := r.choose(all); chosen != nil {
			if groups, err := s.aggregate(r, chosen); err == nil {
				return groups, nil
			}
			all = s.removeInvalid(r, all)
		}
	}
}

func (s *Service) ask(ctx context.Context, r *round, i types.OperatorIndex, responses chan<- signature) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	var raw []byte
	var err error
	if to := r.com.Operator(i); to == s.cfg.Self {
		raw, err = r.serve(ctx, p2p.Caller{Operator: to}, r.request)
	} else {
		raw, err = s.cfg.Request(ctx, to, r.protocol, r.request)
	}
	reader := types.NewReader(raw)
	response := signature{signer: i, timeMs: reader.U64()}
	reader.Raw(response.sig[:])
	if err == nil && reader.Finish() == nil {
		responses <- response
	}
}

// choose returns the quorum with the earliest times, as one slice for each time, or nil if there is no quorum. If there
// are too many different times for a list, it leaves out those with the least stake.
func (r *round) choose(all []signature) (out [][]signature) {
	byTime, stake, weights := map[uint64][]signature{}, map[uint64]types.Weight{}, r.com.Weights()
	for _, s := range all {
		if r.usable(s.timeMs) {
			byTime[s.timeMs] = append(byTime[s.timeMs], s)
			stake[s.timeMs] += weights[s.signer]
		}
	}
	times := slices.SortedFunc(maps.Keys(byTime), func(a, b uint64) int {
		return cmp.Or(cmp.Compare(stake[b], stake[a]), cmp.Compare(a, b))
	})
	times = times[:min(len(times), fair.MaxGroups)]
	slices.Sort(times)
	var weight types.Weight
	for _, t := range times {
		if out, weight = append(out, byTime[t]), weight+stake[t]; weight >= r.com.Quorum() {
			return out
		}
	}
	return nil
}

// aggregate adds up the signatures for each time, and verifies the sums.
func (s *Service) aggregate(r *round, byTime [][]signature) ([]fair.Group, error) {
	groups, claims := make([]fair.Group, len(byTime)), make([]verify.Claim, len(byTime))
	for i, same := range byTime {
		g, sigs := &groups[i], make([]types.Signature, len(same))
		for k, one := range same {
			g.TimeMs, g.Signers, sigs[k] = one.timeMs, g.Signers.With(one.signer), one.sig
		}
		var err error
		if g.Sig, err = s.cfg.Crypto.Aggregate(sigs); err != nil {
			return nil, err
		}
		claims[i] = verify.Claim{Committee: r.com, Signers: g.Signers, Sig: g.Sig,
			Digest: types.Digest(s.cfg.Separator, r.statement(g.TimeMs))}
	}
	return groups, s.cfg.Crypto.Verify(claims...)
}

// removeInvalid returns the valid signatures. It halves the set to find the others, so that one invalid signature does
// not cost a check for every operator.
func (s *Service) removeInvalid(r *round, all []signature) []signature {
	byTime := map[uint64][]signature{}
	for _, one := range all {
		if !one.verified {
			byTime[one.timeMs] = append(byTime[one.timeMs], one)
		}
	}
	valid := slices.DeleteFunc(all, func(one signature) bool { return !one.verified })
	for sets := slices.Collect(maps.Values(byTime)); len(sets) > 0; sets = sets[1:] {
		set := sets[0]
		if _, err := s.aggregate(r, sets[:1]); err == nil {
			for _, one := range set {
				one.verified = true
				valid = append(valid, one)
			}
		} else if len(set) > 1 {
			sets = append(sets, set[:len(set)/2], set[len(set)/2:])
		}
	}
	return valid
}
