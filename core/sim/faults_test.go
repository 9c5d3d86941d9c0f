package sim_test

import (
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
)

// These tests reproduce bugs that have occurred in other implementations of this protocol family. The test names number
// them. Bugs in the transport and the contracts are tested next to that code. See docs/internals/verification.md.

// dropFirstCopies drops the first message for each combination of sender, receiver and statement.
func dropFirstCopies(of func(types.Message) (types.Statement, bool)) func(sim.Delivery) bool {
	type copy struct {
		from, to types.OperatorIndex
		what     types.Statement
	}
	seen := map[copy]bool{}
	return func(l sim.Delivery) bool {
		s, ok := of(l.Message)
		c := copy{l.From, l.To, s}
		if !ok || seen[c] {
			return false
		}
		seen[c] = true
		return true
	}
}

func runSeeds(t *testing.T, cfg sim.Config) {
	t.Helper()
	for seed := range seeds {
		runWithoutViolation(t, cfg, seed)
	}
}

// hiddenLock scripts a run in which only one leader knows a QC, and the others time out its view. Another operator is
// then disconnected for five seconds, so every quorum needs the vote of the operator with the higher QC.
type hiddenLock struct {
	view   types.View          // The view whose proposal, which contains the QC, is never delivered.
	knows  types.OperatorIndex // The leader of that view.
	cut    bool
	off    types.OperatorIndex
	untilM uint64
}

func (h *hiddenLock) drop(l sim.Delivery) bool {
	if p, ok := l.Message.(*types.ProposalMsg); ok {
		switch {
		case h.view == 0 && p.Block.Height == 5 && p.Block.TC == nil:
			h.view, h.knows = p.Block.Slot.View, l.From
		case h.view > 0 && !h.cut && p.Block.Slot.View == h.view+1 && p.Block.TC != nil && l.From != h.knows:
			h.cut, h.untilM = true, l.AtMs+5000
			for h.off = 0; h.off == h.knows || h.off == l.From; h.off++ {
			}
		}
	}
	if h.cut {
		return (l.From == h.off || l.To == h.off) && l.AtMs < h.untilM
	}
	switch m := l.Message.(type) {
	case *types.ProposalMsg:
		return h.view > 0 && m.Block.Slot.View == h.view
	case *types.QCMsg:
		return h.view > 0 && m.Slot.View+1 == h.view
	case *types.TimeoutMsg:
		return h.view > 0 && l.From == h.knows && m.Body.View == h.view
	}
	return false
}

// A leader that does not know the highest QC proposes immediately with a TC, and the operator that knows the QC votes
// for the block. No operator has to wait or is locked out.
func TestB01HiddenLockNeedsNoWait(t *testing.T) {
	locked := 0
	for seed := range seeds {
		h := hiddenLock{}
		cfg := calmNetwork(t, 4)
		cfg.Blocks, cfg.Busy, cfg.GapTau, cfg.Drop = 20, true, 12, h.drop
		runWithoutViolation(t, cfg, seed)
		if h.cut {
			locked++
		}
	}
	if locked == 0 {
		t.Fatal("no lock was hidden")
	}
	t.Logf("%d hidden locks in %d schedules", locked, seeds)
}

// This is TestB01HiddenLockNeedsNoWait with message delays close to the view timeout, for which any fixed wait would be
// too short.
func TestB02OldLockDoesNotBlockVotes(t *testing.T) {
	cfg := calmNetwork(t, 4)
	cfg.Blocks, cfg.ChaosMs, cfg.GapTau = 10, 8000, 20
	cfg.Down = []types.OperatorIndex{1}
	runSeeds(t, cfg)
}

// forging returns a configuration in which Byzantine replicas modify their messages with change before sending them.
func forging(t *testing.T, change func(*rand.Rand, types.Message) bool) sim.Config {
	cfg := calmNetwork(t, 4)
	cfg.Twins, cfg.Blocks, cfg.ChaosMs = []types.OperatorIndex{2}, 10, 6000
	cfg.Forge = func(rng *rand.Rand, m types.Message) []byte {
		again, err := types.DecodeMessage(types.EncodeMessage(m))
		if err != nil || !change(rng, again) {
			return nil
		}
		return types.EncodeMessage(again)
	}
	return cfg
}

// Certificates claim a higher view than their votes were signed for.
func TestB03InflatedViewOfACertificate(t *testing.T) {
	runSeeds(t, forging(t, func(rng *rand.Rand, m types.Message) bool {
		q := certOf(m)
		if q == nil || q.Slot.IsHandOver() {
			return false
		}
		q.Slot.View += types.View(1 + rng.IntN(100))
		if p, ok := m.(*types.ProposalMsg); ok {
			p.Block.Words.Justify = q.Slot
		}
		return true
	}))
}

func certOf(m types.Message) *types.QC {
	switch m := m.(type) {
	case *types.ProposalMsg:
		return &m.Block.Cert
	case *types.TimeoutMsg:
		return &m.Cert
	case *types.TCMsg:
		return &m.TC.Highest
	case *types.QCMsg:
		return &m.QC
	}
	return nil
}

// Timeouts report ranks for which no certificate exists, or attach the wrong certificate. They must not stall any
// replica.
func TestB04UnverifiedHighCertificates(t *testing.T) {
	runSeeds(t, forging(t, func(rng *rand.Rand, m types.Message) bool {
		t, ok := m.(*types.TimeoutMsg)
		if !ok {
			return false
		}
		if rng.IntN(2) == 0 {
			t.Body.High.View += 1000
		} else {
			t.Cert.Slot.View += 1000
		}
		return true
	}))
}

// The first copy of every timeout is lost.
func TestB05TimeoutsAreSentAgain(t *testing.T) {
	cfg := calmNetwork(t, 4)
	cfg.Blocks, cfg.Down = 20, []types.OperatorIndex{0}
	for seed := range seeds {
		cfg.Drop = dropFirstCopies(func(m types.Message) (types.Statement, bool) {
			t, ok := m.(*types.TimeoutMsg)
			if !ok {
				return nil, false
			}
			return t.Body, true
		})
		runWithoutViolation(t, cfg, seed)
	}
}

// All replicas restart after views have timed out. They must still be able to sign the next timeout.
func TestB06RestartAfterATimeoutCertificate(t *testing.T) {
	cfg := calmNetwork(t, 4)
	cfg.Blocks, cfg.Down = 20, []types.OperatorIndex{1}
	cfg.Script = func(s *sim.Control) {
		var again func()
		again = func() {
			for op := range types.OperatorIndex(4) {
				s.Crash(op)
			}
			if s.Height() < 15 {
				s.After(5300, again)
			}
		}
		s.After(1700, again)
	}
	runSeeds(t, cfg)
}

// Two of seven operators are offline, and sometimes lead consecutive views.
func TestB07GoodLeaderAfterTwoBadOnes(t *testing.T) {
	cfg := calmNetwork(t, 7)
	cfg.Blocks, cfg.Busy, cfg.Down = 30, true, []types.OperatorIndex{3, 4}
	runSeeds(t, cfg)
}

// One replica misses most proposals. It learns of blocks from timeouts and certificates, and must fetch them.
func TestB08CertificateBeforeItsBlock(t *testing.T) {
	cfg := calmNetwork(t, 4)
	cfg.Blocks = 20
	cfg.Drop = func(l sim.Delivery) bool {
		_, ok := l.Message.(*types.ProposalMsg)
		return ok && l.To == 2 && l.AtMs%4 != 0 // A few proposals still arrive.
	}
	runSeeds(t, cfg)
}

// Certificates include a signature twice, and timeout certificates list a signer under several high QC ranks.
func TestB09SignerCountedTwice(t *testing.T) {
	runSeeds(t, forging(t, func(_ *rand.Rand, m types.Message) bool {
		tc, ok := m.(*types.TCMsg)
		if !ok || len(tc.Groups) == 0 {
			return false
		}
		again := tc.Groups[len(tc.Groups)-1]
		again.High.View++
		tc.Groups = append(tc.Groups, again)
		tc.Highest.Slot.View++
		return true
	}))
}

// Timeouts only reach one replica.
func TestB10TimeoutCertificateIsRelayed(t *testing.T) {
	cfg := calmNetwork(t, 4)
	cfg.Blocks, cfg.Down = 20, []types.OperatorIndex{3}
	cfg.Drop = func(l sim.Delivery) bool {
		_, ok := l.Message.(*types.TimeoutMsg)
		return ok && l.To != 1
	}
	runSeeds(t, cfg)
}

// With f operators offline, every quorum needs the leader's own vote.
func TestB11LeaderCountsItsOwnVote(t *testing.T) {
	cfg := calmNetwork(t, 4)
	cfg.Blocks, cfg.Busy, cfg.Down = 20, true, []types.OperatorIndex{0}
	runSeeds(t, cfg)
}

// An operator is disconnected during an epoch change. The old committee must still respond to it, so that it can catch
// up.
func TestB12OldCommitteeStaysUntilTheHandOverIsKnown(t *testing.T) {
	cfg := changingCommittee(t)
	cfg.Blocks = 60
	cfg.Script = func(s *sim.Control) {
		s.After(50, func() { s.Cut(2, 1) })
		var back func()
		back = func() {
			if s.Epoch() < 2 {
				s.After(100, back)
				return
			}
			s.Cut(2, 0)
		}
		s.After(100, back)
	}
	runSeeds(t, cfg)
}

// The longest view timeout is eight times the shortest.
func TestB13ViewsMeetWithUnequalTimers(t *testing.T) {
	cfg := calmNetwork(t, 4)
	cfg.Blocks, cfg.Down = 20, []types.OperatorIndex{2}
	cfg.TauOf = func(op types.OperatorIndex) uint64 { return 500 << op }
	runSeeds(t, cfg)
}

// Messages have flipped bits, and are truncated or extended.
func TestB14MalformedMessages(t *testing.T) {
	cfg := calmNetwork(t, 4)
	cfg.Twins, cfg.Blocks, cfg.ChaosMs = []types.OperatorIndex{1}, 10, 6000
	cfg.Forge = func(rng *rand.Rand, m types.Message) []byte {
		b := types.EncodeMessage(m)
		switch rng.IntN(4) {
		case 0:
			b[rng.IntN(len(b))] ^= 1 << rng.IntN(8)
		case 1:
			return b[:rng.IntN(len(b))]
		case 2:
			return append(b, byte(rng.IntN(256)))
		}
		return b
	}
	runSeeds(t, cfg)
}

// A node catches up after being offline, while some peers send wrong responses.
func TestB15CatchUpFromByzantinePeers(t *testing.T) {
	cfg := changingCommittee(t)
	cfg.Away, cfg.Blocks, cfg.Twins, cfg.FalseAnswers = true, 110, []types.OperatorIndex{1}, true
	runSeeds(t, cfg)
}
