package sim

import (
	"math/rand/v2"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// tauMs is the view timer in virtual time, unless a configuration says otherwise.
const tauMs = 1000

// Config is a family of schedules; the seed draws one of it.
type Config struct {
	Operators *Operators
	// Domain separates the cast's signatures; zero: one that is made up.
	Domain types.Domain
	Twins  []types.OperatorIndex // operators of the cast that two replicas run each

	ChaosMs  uint64 // until GST; 0: a calm network from the start
	Blocks   int    // to decide after GST, by every honest operator of the committee
	PlayMs   uint64 // after GST, at least
	Quiet    bool   // nothing to order
	Busy     bool   // always something to order
	RealKeys bool   // BLS instead of tokens
	Down     []types.OperatorIndex
	TauMs    uint64  // 0: a second
	Loss     float64 // of messages after GST too
	GapTau   uint64  // how many tau may pass after GST without a new block; 0: 60
	TreeFrom int     // the smallest committee whose votes go up a tree; 0: the product's
	Exchange int     // the largest committee whose votes go to everybody; 0: the product's; negative: none
	DelayMs  uint64  // of every message, exactly, and the nodes' own work takes no time; 0: drawn

	Costs *Costs // of the nodes' own work; nil: it takes no time

	// Protocol is the protocol of epoch 0. If it is zero, half of the seeds begin with the first protocol and half with
	// the latest. With epochs, the former then upgrade to the latest.
	Protocol types.Protocol

	// Epochs.
	EpochBlocks  uint64 // 0: one epoch for ever
	Churn        bool   // operators join, leave, gain and lose stake on the L1
	Away         bool   // an operator is away for three epochs
	UndealtCoins bool   // no epoch's coin is dealt: everybody can tell which lane an era will elect
	WindowL1     uint64 // half the slashable window in L1 blocks, after which a table expires; 0: never

	// Providers gives operators a faulty Ethereum endpoint. If DrawProviders is set, the seed draws one for every
	// operator instead. Both require EpochBlocks.
	Providers     map[types.OperatorIndex]Provider
	DrawProviders bool

	Faults   Faults
	Restarts float64 // share of effects before which a node crashes, after GST too

	// What a test puts in the product's place, nil for the product itself.
	Honest    func(hotshot.Config, hotshot.DiskState) (*hotshot.Machine, error)
	Byzantine func(hotshot.Config, hotshot.DiskState) (*hotshot.Machine, error) // in the twins
	Verifier  func(verify.Config) *verify.Verifier
	Committee func(verify.Committee) verify.Committee
	EffectBug EffectBug

	// Direction, for schedules that a test writes by hand.
	Drop func(Delivery) bool // loses messages
	// what twins put on the wire instead of a message; nil: the message
	Forge         func(*rand.Rand, types.Message) []byte
	Script        func(*Control)                         // runs once, at the start
	SignAll       bool                                   // twins also sign whatever comes along
	ByzantineStep func(*ByzantineReplica, types.Message) // what twins do besides when a message comes
	// every steady leader orders nothing while transactions wait; lanes order
	Censoring bool
	// twins answer fetches with other blocks and hand-overs than asked for
	FalseAnswers bool
	TauOf        func(types.OperatorIndex) uint64 // a timer of each operator's own
	SlowOf       func(types.OperatorIndex) uint64 // what an operator's line adds to each delay

	// Persisted gets every record that an honest replica wrote, with what it signs under it: what its vault would be
	// told.
	Persisted func(types.OperatorIndex, *hotshot.Record, []types.Statement)
	// Grown gets every block that the decided chain grows by, and when, since the start.
	Grown func(atMs uint64, d *hotshot.Decided)

	// Heard gets every message that an honest replica takes in, Final every proof of finality that one makes: what a
	// slasher would be told.
	Heard func(types.Message)
	Final func(*types.Checkpoint)

	// Story gets a line for everything that a reader of the schedule needs to see; nil: nobody reads.
	Story func(StoryLine)
}

// Faults are what may happen to a node besides messages. Chaos draws some of them by itself.
type Faults struct {
	Torn     float64 // share of crashes that tear the safety record: the node observes
	FullDisk float64 // share of crashes after which the disk is full for a while: every write fails

	// A single crash, of the operator, before or after its nth Persist, Sign, Send or Broadcast; 0: none.
	CrashOf    types.OperatorIndex
	CrashAt    int
	CrashAfter bool
	CrashTears bool
}

// EffectBug is how replicas carry out effects: right, or with a fault that the suite must notice.
type EffectBug uint8

// The shells.
const (
	BugNone         EffectBug = iota
	BugSkipsPersist           // Persist does nothing
	BugSignsFirst             // Sign and Send run before Persist
	BugLosesRecord            // after a crash the record is that of a new key, and nobody notices
)

// Result is what came of one schedule.
type Result struct {
	Seed      uint64       `json:"seed"`
	Trace     uint64       `json:"trace"` // of everything that happened, in order
	Steps     int          `json:"steps"`
	VirtualMs uint64       `json:"virtual_ms"` // how long it took
	Decided   types.Height `json:"decided"`    // highest by an honest replica
	Epoch     types.Epoch  `json:"epoch"`      // highest that an honest replica opened
	Era       types.Era    `json:"era"`        // highest in which an honest replica was
	Crashes   int          `json:"crashes"`
	Messages  int          `json:"messages"`
	Bytes     int          `json:"bytes"`               // of messages that arrived, without the shares of payloads
	Work      [roles]Work  `json:"-"`                   // by role, with Config.Costs
	Violation string       `json:"violation,omitempty"` // the first broken law; "" for none
	Fork      bool         `json:"fork"`
	Accused   int          `json:"accused"` // accusations by honest machines, each of them true
	// operators of the cast, by evidence in the honest replicas' merged transcripts
	Convicted types.Bitmap `json:"convicted,omitempty"`
	LatencyMs []uint64     `json:"-"`      // proposal to decision at its proposer, after GST
	GapMs     uint64       `json:"gap_ms"` // longest between two decisions of new heights, after GST
	// Persist, Sign, Send and Broadcast of each operator of the cast
	Effects []int `json:"-"`
	// for every commit after GST that needed fallback eras: how many
	Fallbacks []int `json:"fallbacks,omitempty"`
	Paid      bool  `json:"-"`        // a block with a payload was decided
	PaidEras  int   `json:"-"`        // after so many fallback eras
	Expired   int   `json:"-"`        // blocks that name an L1 block after the end of their table
	Observed  int   `json:"observed"` // nodes that had lost their record
	Returned  int   `json:"returned"` // and signed again
}
