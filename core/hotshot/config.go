package hotshot

import (
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// Config holds the settings of a Machine. They do not change while it runs.
type Config struct {
	// Operator is this node's address. The node only observes an epoch whose stake table does not contain it.
	Operator   types.Address
	Genesis    *types.Block // block 0, from which epoch 0 starts (Rule R12)
	Params     types.Params
	Protocol   types.Protocol // protocol of epochs 0 and 1, where zero means types.ProtocolBase
	Newest     types.Protocol // newest protocol that the node may run, where zero means types.ProtocolLatest
	Committees verify.Committees
	Crypto     verify.Crypto // used only to aggregate signatures
	TauMs      uint64        // view timeout, called tau in the rules (Rules R1 and R4)
	// L1DelayMs is how long a leader must have seen an L1 block as finalized before it refers to it, usually 30 s.
	L1DelayMs uint64
	// TreeFrom is the smallest committee size at which votes use the aggregation tree (Rule R3). Starting with
	// protocol 3, proposals and timeouts use it too. It must be the same for all operators. Zero means
	// committee.TreeFrom.
	TreeFrom int
	// ExchangeUpTo is the largest committee size at which votes may be broadcast on high-latency links (Rule R3). Zero
	// means committee.ExchangeUpTo, and a negative value disables broadcasting.
	ExchangeUpTo int
	// HubsFrom and Dialable are those of epochs 0 and 1 (see Plan). They are zero unless the network starts with hubs.
	HubsFrom uint16
	Dialable types.OperatorSet
	// HasOtherKey reports whether an epoch's stake table lists Operator with a key that this node does not hold. The
	// node only observes such an epoch. It may be nil.
	HasOtherKey func(types.Epoch) bool
	// AwaitRecordCheck is set if the node's checks at startup are still running. The machine then follows the chain,
	// but signs and persists nothing until it gets RecordChecked.
	AwaitRecordCheck bool
}

// Validate returns an error that lists all invalid settings.
func (c *Config) Validate() error {
	var errs []error
	if c.Genesis == nil {
		errs = append(errs, errors.New("the genesis block is missing"))
	}
	if c.Committees == nil || c.Crypto == nil {
		errs = append(errs, errors.New("the committees or the signature scheme are missing"))
	}
	if err := c.Params.Validate(); err != nil {
		errs = append(errs, err)
	}
	if c.TauMs < 8 {
		errs = append(errs, fmt.Errorf("the view timer is %d ms, but must be at least 8 ms", c.TauMs))
	}
	return errors.Join(errs...)
}

// supports reports whether the node may run a protocol.
func (c *Config) supports(p types.Protocol) bool {
	return p <= types.ProtocolLatest && (c.Newest == 0 || p <= c.Newest)
}

// DiskState is the state that a node loads at startup. For a new key, set only Record, to the result of NewRecord.
type DiskState struct {
	// Record is nil if the safety record, which shows what the key has signed, is lost or corrupt. The machine then
	// signs nothing until it has recovered (docs/internals/protocol.md, section 7).
	Record *Record
	Tip    *Decided // last decided block, or nil for the genesis block
	// Blocks are the stored blocks above Tip, in any order. The machine fetches any that are missing.
	Blocks []*types.Block

	// HandOver is the stored proof that the epoch before that of Tip has ended. It is only needed if Record is nil and
	// the epoch is not 0.
	HandOver *types.HandOverMsg
}
