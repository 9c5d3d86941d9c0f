package fairorder

import (
	"context"
	"maps"
	"math"
	"slices"

	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

const (
	// escalateMs is the time after which twice as many operators collect a cut-off that is not final yet.
	escalateMs = 1500
	// maxRounds is the number of such steps after which every operator is a collector.
	maxRounds = 6
)

// attempt tracks the collection of one cut-off.
type attempt struct {
	round  int    // the number of times that collectors have been drawn
	nextMs uint64 // when they are drawn next
}

// planCutOffs records which cut-offs the waiting lists need.
func (ns *namespace) planCutOffs() {
	needed := map[uint64]*attempt{}
	for stamp := range ns.waiting {
		t := roundUp(min(stamp.TimeMs, math.MaxInt64), fair.CutOffMs) // a dishonest signer could make it overflow
		if needed[t] = ns.attempts[t]; needed[t] == nil {
			needed[t] = &attempt{nextMs: t + fair.WindowMs + 1}
		}
	}
	ns.attempts = needed
}

// startCutOff starts to collect the latest cut-off that is due and for which this operator is drawn. That one also
// delivers the lists of the earlier ones. Only the first round is due at nowMs, and the others at retryMs. The caller
// must hold s.mu.
func (s *Service) startCutOff(ctx context.Context, ns *namespace, nowMs, retryMs uint64) {
	started := false
	for _, t := range slices.Backward(slices.Sorted(maps.Keys(ns.attempts))) {
		a := ns.attempts[t]
		if nowMs < a.nextMs || a.round > 0 && retryMs < a.nextMs || ns.blocks(t) {
			continue
		}
		com, err := s.committee(s.cfg.Epoch())
		if err != nil {
			return
		}
		if !started && s.isCollector(com, ns.id, t, a.round) {
			started = true
			s.tasks.Go(func() { s.publishCutOff(ctx, ns, com, t) })
		}
		a.round, a.nextMs = a.round+1, nowMs+escalateMs
	}
}

// isCollector reports whether this operator is among the first 2^round connected operators in a sequence that is drawn
// by stake. Each cut-off has a different sequence, so a faulty collector only delays a few of them.
func (s *Service) isCollector(com verify.Committee, id types.NamespaceID, timeMs uint64, round int) bool {
	if round >= maxRounds {
		return true
	}
	seed, peers := types.Slot{Epoch: com.Epoch(), Era: types.Era(id), View: types.View(timeMs)}, s.cfg.Peers()
	for draw, left := uint64(0), 1<<round; left > 0 && draw < 1<<maxRounds; draw++ {
		drawn := com.Operator(com.Redraw(seed, draw))
		if drawn == s.cfg.Self {
			return true
		}
		if slices.Contains(peers, drawn) {
			left--
		}
	}
	return false
}

// publishCutOff gathers a quorum's signatures for a cut-off and submits it.
func (s *Service) publishCutOff(ctx context.Context, ns *namespace, com verify.Committee, timeMs uint64) {
	id, w := ns.id, types.Writer{}
	w.U64(uint64(com.Epoch()))
	w.U64(uint64(id))
	w.U64(timeMs)
	statement := fair.Complete{Epoch: com.Epoch(), Namespace: id, TimeMs: timeMs, WindowMs: fair.WindowMs}
	groups, err := s.gather(ctx, &round{
		com:       com,
		protocol:  ProtocolCutOff,
		serve:     s.serveCutOff,
		request:   w.Bytes(),
		usable:    func(signedMs uint64) bool { return signedMs == timeMs },
		statement: func(uint64) types.Statement { return statement },
	})
	if err != nil {
		s.metrics.failures.WithLabelValues("cutoff").Inc()
		s.cfg.Log.Debug().Err(err).Msg("failed to collect a cut-off for fair ordering; retrying")
		return
	}
	s.mu.Lock()
	salt := ns.salt
	s.mu.Unlock()
	cutOff := fair.CutOff{WindowMs: fair.WindowMs, Group: groups[0]}
	s.submit(payload.Transaction{Namespace: id, Data: cutOff.Encode(salt)}, mempool.Lane{})
}
