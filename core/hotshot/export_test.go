package hotshot

import (
	"encoding/binary"
	"hash/crc32"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// Reseal appends a valid checksum, so that fuzzing reaches the decoder behind it.
func Reseal(b []byte) []byte {
	if len(b) < 4 {
		return b
	}
	body := append([]byte(nil), b[:len(b)-4]...)
	return binary.BigEndian.AppendUint32(body, crc32.Checksum(body, castagnoli))
}

// Broken returns a constructor for machines with changed rules. Tests use it for mutants and for Byzantine nodes.
func Broken(change func(*Rules, Config)) func(Config, DiskState) (*Machine, error) {
	return func(cfg Config, found DiskState) (*Machine, error) {
		rules := defaultRules
		change(&rules, cfg)
		return newMachine(cfg, found, rules)
	}
}

// Rules is the ruleset, for tests.
type Rules = ruleset

// LaneRootNeedsL1 makes the block that fixes a future stake table (the epoch root) read that table from Ethereum even
// in a fallback era, as release 0.2.0 did.
func LaneRootNeedsL1(r *Rules, _ Config) { r.laneRootNeedsL1 = true }

// AlwaysKeepsTable removes Rule R16, which release 0.5.0 lacks.
func AlwaysKeepsTable(r *Rules, _ Config) { r.maxDeclinedEras = 0 }

// These mutations each break a consensus rule. Tests pass them to Broken.
var (
	NoTCMax = func(r *Rules, _ Config) {
		r.justified = func(b *types.Block) bool {
			return followsView(b.Slot, b.Words.Justify) || b.TC != nil && b.TC.View+1 == b.Slot.View
		}
	}
	VoteAfterTimeout = func(r *Rules, _ Config) {
		r.mayVote = func(rec *Record, current types.View, s types.Slot) bool {
			free := *rec
			free.TimedOut = 0
			return mayVote(&free, current, s)
		}
	}
	VoteTwice = func(r *Rules, _ Config) {
		again := map[types.Slot]int{}
		r.mayVote = func(rec *Record, current types.View, s types.Slot) bool {
			if rec.Voted == s.View && s.View >= current {
				again[s]++ // allow a limited number of extra votes in the view
				return again[s] < 50
			}
			return mayVote(rec, current, s)
		}
	}
	GapCommit = func(r *Rules, _ Config) {
		r.commits = func(b, child types.Slot) bool { return b.Epoch == child.Epoch && b.Era == child.Era }
	}
	LowTimeout = func(r *Rules, _ Config) {
		r.highQC = func(rec *Record) types.QC {
			if rec.Proposed == nil {
				return rec.HighQC
			}
			return rec.Proposed.Cert
		}
	}
	ViewUnchecked = func(r *Rules, _ Config) {
		r.justified = func(b *types.Block) bool { return b.TC == nil || gapAllowed(b) }
	}
	RankedByPair = func(r *Rules, _ Config) {
		r.openingQC = func(h *types.HandOverMsg) types.QC { return h.HandOver.Second }
	}
	ClosingInChain     = func(r *Rules, _ Config) { r.isChain = func(*types.Block) bool { return true } }
	ReturnAtOnce       = func(r *Rules, _ Config) { r.mayRecover = func(*Record, types.Rank) bool { return true } }
	ProposalUnrecorded = func(r *Rules, _ Config) {
		r.persisted = func(rec Record) Record { rec.Proposed = nil; return rec }
	}
	HandOverUnrecorded = func(r *Rules, _ Config) {
		r.persisted = func(rec Record) Record { rec.HandOver = nil; return rec }
	}
	CoinUnrecorded = func(r *Rules, _ Config) {
		r.persisted = func(rec Record) Record { rec.Coins = nil; return rec }
	}
	// EraUnrecorded makes a node forget its era in a crash, so that it returns to the epoch's first era.
	EraUnrecorded = func(r *Rules, _ Config) {
		r.persisted = func(rec Record) Record {
			if rec.Era.Steady() {
				rec.Era = 0
			}
			return rec
		}
	}
	// These mutations break the rules of the leaderless fallback.
	NoLaneLock = func(r *Rules, _ Config) { r.recordsLaneQC = func(types.Slot) bool { return false } }
	AnyLane    = func(r *Rules, _ Config) {
		r.isEndorsed = func(m *Machine, q *types.QC) bool { return q.Slot.Lane == 0 || m.coinOf(q.Slot.Era) != nil }
	}
	UnendorsedLane = func(r *Rules, _ Config) { r.isEndorsed = func(*Machine, *types.QC) bool { return true } }
	TwoCoins       = func(r *Rules, cfg Config) { r.coin = twoCoins{by: cfg.Operator} }
	LaneNotMerged  = func(r *Rules, _ Config) { r.mergeLaneQC = func(*Record, types.Era, types.Lane) {} }
	TablesCleared  = func(r *Rules, _ Config) { r.skipsCoin = true }
	LaneTwoCounts  = func(r *Rules, _ Config) { r.countsAtOnce = func(types.Slot) bool { return true } }
	LaneTwice      = func(r *Rules, _ Config) {
		asked := map[types.Slot]int{}
		r.mayVoteLane = func(rec *Record, s types.Slot) bool {
			asked[s]++ // allow a limited number of extra votes in the slot
			return mayVoteLane(rec, s) || s.Era == rec.Era && asked[s] > 7 && asked[s] < 40
		}
	}
	NoEntryTC = func(r *Rules, _ Config) {
		r.justified = func(b *types.Block) bool { return b.Slot.View == 1 || justified(b) }
	}
	EveryLaneBinds = func(r *Rules, _ Config) {
		r.bindsTimeouts = func(*Machine, types.Slot, types.Era) bool {
			return true
		}
	}
	AnyLanesNamed = func(r *Rules, _ Config) {
		r.namesOwnLanes = func(*Machine, types.Era, types.Hash) bool { return true }
	}
	HighNotRaised = func(r *Rules, _ Config) { r.raiseHighQC = func(*Record, *types.QC) {} }
	// SuspensionForgotten drops the suspensions of failed leaders too early.
	SuspensionForgotten = func(r *Rules, _ Config) {
		r.leaders = func(l committee.Leaders, t committee.Table, parent *types.Words, s types.Slot) committee.Leaders {
			if l = l.Next(t, parent, s); s.View%16 == 0 {
				l.Suspended = nil
			}
			return l
		}
	}
	// AnySignOfLife reinstates a leader with a vote from before the view that it missed.
	AnySignOfLife = func(r *Rules, _ Config) {
		r.reinstate = func(l committee.Leaders, op types.Address, _ types.Rank) bool {
			return l.MayReturn(op, types.Rank{Epoch: 1 << 32})
		}
	}
	// Amnesiac makes a Byzantine machine that proposes on top of the genesis block after any TC, votes for anything,
	// and never commits.
	Amnesiac = func(r *Rules, cfg Config) {
		r.justify = func(rec *Record, s types.Slot) (types.QC, *types.TC, bool) {
			cert, tc, ok := justify(rec, s)
			if tc != nil {
				cert = types.HandOverQC(0, cfg.Genesis.Hash())
			}
			return cert, tc, ok
		}
		r.justified = func(*types.Block) bool { return true }
		r.commits = func(b, child types.Slot) bool { return false }
	}
)

// Orphans returns the number of orphan blocks and of pending block requests.
func Orphans(m *Machine) (waiting, wanted int) { return len(m.forks.orphans), len(m.forks.missing) }

// NameSchedule adds the note that a child of the machine's tip needs.
func NameSchedule(m *Machine, b *types.Block) { m.fillHubFields(b, m.forks.tip) }

// MayRecover exposes mayRecover to tests.
func MayRecover(r *Record, m types.Rank) bool { return mayRecover(r, m) }

// twoCoins is a broken coin that elects different lanes on different operators.
type twoCoins struct {
	protocolCoin
	by types.Address
}

func (c twoCoins) electedLane(com verify.Committee, k *types.CoinCert) types.Lane {
	i, _ := com.Index(c.by)
	return types.Lane((uint64(k.Lane-1)+uint64(i)%2)%uint64(com.N())) + 1
}

// LanesOf returns the numbers of lane certificates, completed lanes and coin shares that a machine has. A lane is one
// operator's chain in a fallback era.
func LanesOf(m *Machine) (best, done, shares int) {
	return len(m.lanes.best), m.lanes.done.Count(), len(m.lanes.shares)
}
