package sim

import (
	"math/rand/v2"

	"github.com/espresso-avs/espresso/core/finality"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// tauMs is the default view timeout in virtual time.
const tauMs = 1000

// Config describes a family of simulation runs. The seed selects one of them.
type Config struct {
	Operators *Operators
	// Domain is the signature domain. If it is zero, a test domain is used.
	Domain types.Domain
	Twins  []types.OperatorIndex // Byzantine operators that run two replicas with the same key.

	ChaosMs uint64 // Time until GST. If it is 0, the network is stable from the start.
	// ChaosFrom delays the ChaosMs before GST until an honest replica has finalized this height.
	ChaosFrom types.Height
	Blocks    int    // Blocks that every honest committee member must finalize after GST.
	PlayMs    uint64 // Minimum time to run after GST.
	Quiet     bool   // There are never any transactions.
	Busy      bool   // There are always transactions.
	RealKeys  bool   // Use real BLS signatures instead of cheap stand-ins.
	Down      []types.OperatorIndex
	TauMs     uint64  // View timeout. The default is one second.
	Loss      float64 // Message loss rate after GST.
	GapTau    uint64  // Maximum view timeouts between blocks after GST. The default is 60.
	TreeFrom  int     // Overrides committee.TreeFrom if it is not 0.
	// Exchange overrides committee.ExchangeUpTo if it is not 0. A negative value disables the broadcasting of votes.
	Exchange int
	DelayMs  uint64 // Fixed message delay, with instant local work. If it is 0, delays are random.

	// UplinkKB limits each operator's upload, in kB/s, so that a message waits for those sent before it. If it is 0,
	// there is no limit.
	UplinkKB uint64

	Costs *Costs // Processing costs of the nodes. If it is nil, processing takes no time.

	// Protocol is the protocol of epoch 0. If it is zero, half of the seeds begin with the first protocol and half with
	// the latest. With epochs, the former then upgrade to the latest.
	Protocol types.Protocol

	// Settings for epochs.
	EpochBlocks  uint64 // Blocks per epoch. If it is 0, the run stays in one epoch.
	Churn        bool   // If Churn is set, operators join, leave and change their stake on L1.
	Away         bool   // If Away is set, one operator goes offline for three epochs.
	UndealtCoins bool   // No coin is generated jointly, so fallback winners are predictable.
	BeaconMs     uint64 // Least time that the evaluation of the randomness beacon takes.
	WindowL1     uint64 // L1 blocks until a stake table expires, or 0 for never.

	// HubsFrom makes the network start with hubs if it has at least this many operators (docs/internals/hubs.md).
	// SelectHubs gives the size that the operators select in each epoch, which applies two epochs later. Both raise
	// Protocol to at least types.ProtocolHubs, and make the latest one the default.
	HubsFrom   uint16
	SelectHubs map[types.Epoch]uint16
	NoSocket   []types.OperatorIndex // Operators that cannot be drawn as hubs.
	Links      *Links                // Models the links of a large committee with hubs, instead of UplinkKB.

	// Providers gives operators a faulty Ethereum endpoint. If DrawProviders is set, the seed draws one for every
	// operator instead. Both require EpochBlocks.
	Providers     map[types.OperatorIndex]Provider
	DrawProviders bool

	// TimedFaults makes the twins time their timeouts, complaints and silences around each epoch's root or last block.
	// Every root must still renew the stake table. It requires EpochBlocks, a stable network and working providers.
	TimedFaults bool

	Faults   Faults
	Restarts float64 // Probability of a crash before each effect, after GST.

	// These fields let a test replace production components. Nil selects the production code.
	Honest func(hotshot.Config, hotshot.DiskState) (*hotshot.Machine, error)
	// Creates the machines of Byzantine replicas.
	Byzantine func(hotshot.Config, hotshot.DiskState) (*hotshot.Machine, error)
	Verifier  func(verify.Config) *verify.Verifier
	Committee func(verify.Committee) verify.Committee
	Prove     func(*finality.Prover, finality.Chain, *types.Words) (*finality.Proof, error)
	EffectBug EffectBug

	// These fields let a test script a run by hand.
	Drop func(Delivery) bool // Returns true for messages to drop.
	// Forge returns the bytes that a Byzantine replica sends instead of a message, or nil to send it unchanged.
	Forge         func(*rand.Rand, types.Message) []byte
	Script        func(*Control)                         // Runs once, at the start.
	SignAll       bool                                   // Byzantine replicas also sign everything that they receive.
	ByzantineStep func(*ByzantineReplica, types.Message) // Called for each message that a Byzantine replica receives.
	// Censoring makes all leaders propose empty blocks. The blocks of the leaderless fallback still include
	// transactions. Hubs also ignore overdue batches.
	Censoring bool
	// UntilOverdue makes the run continue until Blocks blocks are final, starting with the first overdue batch.
	UntilOverdue bool
	// FalseAnswers makes Byzantine replicas respond to fetch requests with the wrong blocks and end-of-epoch proofs.
	FalseAnswers bool
	TauOf        func(types.OperatorIndex) uint64 // Returns an operator's own view timeout.
	SlowOf       func(types.OperatorIndex) uint64 // Returns the latency that an operator's link adds.

	// Persisted is called with every safety record that an honest replica writes, and with the statements that it signs
	// under that record. This is what a node passes to its signer.
	Persisted func(types.OperatorIndex, *hotshot.Record, []types.Statement)
	// Grown is called with every newly finalized block and the time since the start.
	Grown func(atMs uint64, d *hotshot.Decided)

	// Heard is called with every message that an honest replica accepts, and Final with every finality proof that it
	// creates. This is what a slasher would receive.
	Heard func(types.Message)
	Final func(*types.Checkpoint)
	// Committed is like Final, but includes the commits of fallback eras, and is called for every honest replica. chain
	// holds that replica's block hashes by height, up to and including the checkpoint's parent.
	Committed func(chain []types.Hash, c *types.Checkpoint)
	// Stored is called with the effects that an honest replica could serve to a slasher: each Decide and Accuse,
	// each Store and Persist once it is synced, and the error with which a conflicting commit stops it.
	Stored func(types.OperatorIndex, hotshot.Effect)
	// AfterForkMs is the longest time for which the run continues after the first fork.
	AfterForkMs uint64

	// Story, if it is not nil, is called with each line of the human-readable trace.
	Story func(StoryLine)
}

// Faults configures crash and disk faults. Before GST, the simulator also injects random crashes.
type Faults struct {
	Torn     float64 // Fraction of crashes that corrupt the record of what the key has signed.
	FullDisk float64 // Fraction of crashes after which all writes fail for a while.

	// These fields schedule one crash of operator CrashOf, before or after its CrashAt-th Persist, Sign, Send or
	// Broadcast effect. If CrashAt is 0, there is no such crash. CrashTears also corrupts the safety record.
	CrashOf    types.OperatorIndex
	CrashAt    int
	CrashAfter bool
	CrashTears bool
}

// EffectBug selects a bug to inject into the execution of effects, so that tests can check that it is detected.
type EffectBug uint8

// The bugs that can be injected.
const (
	BugNone         EffectBug = iota
	BugSkipsPersist           // Persist does not write the record.
	BugSignsFirst             // Sign and Send run before Persist.
	BugLosesRecord            // A crash silently resets the safety record to that of a new key.
)

// Result is the outcome of one simulation run.
type Result struct {
	Seed      uint64       `json:"seed"`
	Trace     uint64       `json:"trace"` // Hash of all events, in order.
	Steps     int          `json:"steps"`
	VirtualMs uint64       `json:"virtual_ms"` // Duration in virtual time.
	Decided   types.Height `json:"decided"`    // Highest height that an honest replica finalized.
	Epoch     types.Epoch  `json:"epoch"`      // Highest epoch that an honest replica opened.
	Era       types.Era    `json:"era"`        // Highest era that an honest replica entered.
	Crashes   int          `json:"crashes"`
	Messages  int          `json:"messages"`
	Bytes     int          `json:"bytes"`               // Size of delivered messages, excluding payload shares.
	Work      [roles]Work  `json:"-"`                   // Work by role, if Config.Costs is set.
	Violation string       `json:"violation,omitempty"` // The first violated invariant, if any.
	Fork      bool         `json:"fork"`
	Accused   int          `json:"accused"` // Number of valid accusations by honest replicas.
	// Convicted holds the operators that can be slashed with the messages that honest replicas received.
	Convicted types.Bitmap `json:"convicted,omitempty"`
	LatencyMs []uint64     `json:"-"`      // Time from proposal to finality at the proposer, after GST.
	GapMs     uint64       `json:"gap_ms"` // Longest time between two finalized heights, after GST.
	// Upload holds the bytes that each operator sent, excluding payload shares.
	Upload []int `json:"-"`
	// Effects counts the Persist, Sign, Send and Broadcast effects of each operator.
	Effects []int `json:"-"`
	// Fallbacks lists the number of leaderless (fallback) eras for each commit after GST that needed any.
	Fallbacks []int `json:"fallbacks,omitempty"`
	Paid      bool  `json:"-"`        // Whether a block with a payload was finalized.
	PaidEras  int   `json:"-"`        // Number of fallback eras before the first block with a payload.
	Expired   int   `json:"-"`        // Blocks made after their stake table expired.
	Observed  int   `json:"observed"` // Number of times that a node started without its safety record.
	Returned  int   `json:"returned"` // Number of times that a node resumed signing after losing its safety record.
	// Excused is set if the chain stalled because the working operators, or their gateways, had lost the quorum.
	Excused    bool        `json:"-"`
	Complaints int         `json:"-"` // Number of complaints about hubs that honest replicas signed.
	Links      *LinkResult `json:"-"` // Set if Config.Links is.
}
