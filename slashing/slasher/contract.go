package slasher

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"strings"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/committee"
	etypes "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// L1 is the part of an Ethereum client that the slasher needs. *ethclient.Client implements it.
type L1 interface {
	bind.ContractCaller
	HeaderByNumber(ctx context.Context, number *big.Int) (*types.Header, error)
	TransactionReceipt(ctx context.Context, tx common.Hash) (*types.Receipt, error)
	FilterLogs(ctx context.Context, q ethereum.FilterQuery) ([]types.Log, error)
}

// Contracts are the addresses of the contracts that a slasher calls and trusts.
type Contracts struct {
	Slasher           common.Address // The EquivocationSlasher contract.
	AllocationManager common.Address // EigenLayer's AllocationManager.
	LightClient       common.Address // Provides the stake table commitment of each epoch.
	Since             uint64         // The L1 block of the deployment, before which there are no logs.
	// Previous is the slasher contract that Slasher has replaced, or zero. It may still owe rewards.
	Previous common.Address
}

// slasherContract wraps the bindings of EquivocationSlasher.
type slasherContract struct {
	at   Contracts
	l1   L1
	call *bindings.EquivocationSlasherCaller
	logs *bindings.EquivocationSlasherFilterer
	core *AllocationManager.AllocationManagerFilterer
}

func newSlasherContract(at Contracts, l1 L1) (*slasherContract, error) {
	logs, err := bindings.NewEquivocationSlasherFilterer(at.Slasher, nil)
	if err != nil {
		return nil, fmt.Errorf("bind slasher: %w", err)
	}
	call, err := bindings.NewEquivocationSlasherCaller(at.Slasher, l1)
	if err != nil {
		return nil, fmt.Errorf("bind slasher: %w", err)
	}
	core, err := AllocationManager.NewAllocationManagerFilterer(at.AllocationManager, nil)
	if err != nil {
		return nil, fmt.Errorf("bind allocation manager: %w", err)
	}
	return &slasherContract{at: at, l1: l1, call: call, logs: logs, core: core}, nil
}

// Calldata returns the contract call that proves the evidence, which must already be verified. It returns
// evidence.ErrOffChain if the contract cannot verify evidence of this form.
func Calldata(d etypes.Domain, c *committee.Committee, e *evidence.Evidence) ([]byte, error) {
	return callOf(d, c, e, "prove", nil)
}

// callOf encodes the contract call that proves the evidence or the one that claims its reward, depending on verb. Both
// start with the same arguments.
func callOf(d etypes.Domain, c *committee.Committee, e *evidence.Evidence, verb string, more []any) ([]byte, error) {
	contract, err := bindings.EquivocationSlasherMetaData.GetAbi()
	if err != nil {
		return nil, fmt.Errorf("read the slasher contract's ABI: %w", err)
	}
	m := c.Member(e.Operator)
	switch e.Kind {
	case evidence.TwoVotes:
		a, b, err := e.Votes()
		if err != nil {
			return nil, err
		}
		call := calldata.TwoVotes(d, m.Operator, m.Key, a, b, e.A.Sig, e.B.Sig)
		return contract.Pack(verb+"Votes", append([]any{call.Operator, call.Slot, call.A, call.B, call.Proof},
			more...)...)
	case evidence.TwoProposals:
		a, b, err := e.Proposals()
		if err != nil {
			return nil, err
		}
		call := calldata.TwoProposals(d, m.Operator, m.Key, a, b, e.A.Sig, e.B.Sig)
		return contract.Pack(verb+"Proposals", append([]any{call.Operator, call.Slot, call.A, call.B, call.Proof},
			more...)...)
	case evidence.LyingTimeout:
		v, t, err := e.Lie()
		if err != nil {
			return nil, err
		}
		call := calldata.Lie(d, m.Operator, m.Key, v, t, e.A.Sig, e.B.Sig)
		if e.NamesLanes() {
			return contract.Pack(verb+"LieAfterFallback", append([]any{call.Operator, call.Slot, call.Vote,
				call.Timeout, calldata.Election(t, e.ElectionPath), call.Proof}, more...)...)
		}
		return contract.Pack(verb+"Lie", append([]any{call.Operator, call.Slot, call.Vote, call.Timeout, call.Proof},
			more...)...)
	default:
		return nil, evidence.ErrOffChain
	}
}

// SimulateCall executes a call to the slasher contract at the head, without sending a transaction. A revert is returned
// as a *revert.Error.
func SimulateCall(ctx context.Context, l1 L1, at Contracts, data []byte) error {
	return simulate(ctx, l1, at, common.Address{}, data, nil)
}

// KindName returns the name of an offense, given its number in the contract.
func KindName(kind uint8) string { return evidence.Kind(kind).String() }

// MaxInFlight is the maximum number of pending transactions of a slasher. It is high because many offenses can arrive
// at once, and each needs three: a commitment that reserves the reward, the proof, and the claim of the reward.
const MaxInFlight = 16

// simulate executes a call on the state after a block, or after the latest block if block is nil.
func simulate(ctx context.Context, l1 L1, at Contracts, from common.Address, data []byte, block *big.Int) error {
	if _, err := l1.CallContract(ctx, ethereum.CallMsg{From: from, To: &at.Slasher, Data: data}, block); err != nil {
		return revert.Explain(err)
	}
	return nil
}

// permanentReverts are the contract errors that waiting cannot fix. Any other revert is retried, for example if
// EigenLayer is paused or the operator has nothing allocated yet. NoLie is also retried, because for
// verified evidence it means that the contract is too old, and its replacement may accept the evidence.
var permanentReverts = map[string]bool{
	"AlreadyPunished": true, "EpochCapReached": true, "WrongKey": true, "BeforeJoining": true, "EvidenceTooOld": true,
	"NotSlashable": true, "InvalidSignatures": true, "NotCanonical": true, "NotConflicting": true, "InvalidPoint": true,
	"NoFork": true, "TableNotFinal": true,
}

func isPermanentRevert(err error) bool { return permanentReverts[contractError(err)] }

// contractError returns the name of the custom error in err, or "" if err is not a revert.
func contractError(err error) string {
	var r *revert.Error
	if errors.As(err, &r) {
		return r.Name
	}
	return ""
}

// Cut is the effect of a slash on one strategy in one operator set. Before and After are the operator's allocated
// magnitude.
type Cut struct {
	Set      uint32         `json:"operator_set"`
	Strategy common.Address `json:"strategy"`
	Before   uint64         `json:"before"`
	After    uint64         `json:"after"`
}

// Slash is the effect of a confirmed slashing transaction.
type Slash struct {
	Operator  common.Address   `json:"operator"`            // The last operator that was slashed.
	Operators []common.Address `json:"operators,omitempty"` // One entry per slashed operator and operator set.
	Tx        common.Hash      `json:"tx"`
	Block     uint64           `json:"block"`
	GasUsed   uint64           `json:"gas_used"`
	Cuts      []Cut            `json:"cuts"`
}

// String lists the allocation before and after the slash for each operator set and strategy.
func (s *Slash) String() string {
	parts := make([]string, 0, len(s.Cuts))
	for _, c := range s.Cuts {
		share := 0.0
		if c.Before > 0 {
			share = 100 * float64(c.Before-c.After) / float64(c.Before)
		}
		parts = append(parts, fmt.Sprintf("set %d strategy %s: allocation %d -> %d (-%.2f%%)", c.Set, c.Strategy,
			c.Before, c.After, share))
	}
	return strings.Join(parts, "; ")
}

// slashed reads the effect of a transaction on the given evidence IDs from its receipt. It takes the magnitudes from
// the slasher contract's events, and requires an OperatorSlashed event from AllocationManager to confirm them.
func (c *slasherContract) slashed(ctx context.Context, ids map[etypes.Hash]bool, tx common.Hash) (*Slash, error) {
	r, err := c.l1.TransactionReceipt(ctx, tx)
	if err != nil {
		return nil, fmt.Errorf("read receipt of %s: %w", tx, err)
	}
	s := &Slash{Tx: tx, Block: r.BlockNumber.Uint64(), GasUsed: r.GasUsed}
	taken := map[uint32]bool{}
	for _, l := range r.Logs {
		switch l.Address {
		case c.at.AllocationManager:
			if ev, err := c.core.ParseOperatorSlashed(*l); err == nil && anyPositive(ev.WadSlashed) {
				s.Operator = ev.Operator
				s.Operators = append(s.Operators, ev.Operator)
				taken[ev.OperatorSet.Id] = true
			}
		case c.at.Slasher, c.at.Previous:
			ev, err := c.logs.ParseSlashed(*l)
			if err != nil || !ids[ev.EvidenceId] {
				continue
			}
			for i := range ev.Strategies {
				if i < len(ev.BeforeSlash) && i < len(ev.AfterSlash) {
					s.Cuts = append(s.Cuts, Cut{Set: ev.OperatorSetId, Strategy: ev.Strategies[i],
						Before: ev.BeforeSlash[i], After: ev.AfterSlash[i]})
				}
			}
		}
	}
	for _, cut := range s.Cuts {
		if !taken[cut.Set] || cut.After > cut.Before {
			return nil, fmt.Errorf("transaction %s reports a slash in operator set %d that AllocationManager does "+
				"not confirm",
				tx, cut.Set)
		}
	}
	if len(s.Cuts) == 0 {
		return nil, fmt.Errorf("transaction %s slashed nothing for this case", tx)
	}
	return s, nil
}

// isPunished reports whether an operator has been slashed for this kind of offense in this epoch, with no operator set
// still outstanding.
func (c *slasherContract) isPunished(ctx context.Context, t *jointCase, operator etypes.Address,
	at *big.Int) (bool, error) {
	opts := &bind.CallOpts{Context: ctx, BlockNumber: at}
	mark, err := c.call.Punished(opts, common.Address(operator), t.proof.Slot.Epoch, t.executedCase().Kind)
	if err != nil || mark == [32]byte{} {
		return false, err
	}
	if t.evidenceID(operator) != mark {
		// The operator was slashed for the same kind of offense elsewhere in the epoch, and that conviction covers any
		// remaining operator sets.
		return true, nil
	}
	sets, err := c.call.Remaining(opts, mark)
	return err == nil && sets.Sign() == 0, err
}

// punished returns the number of operators that the contract has slashed for exactly this evidence, as of a block.
func (c *slasherContract) punished(ctx context.Context, t *jointCase, at *big.Int) (n int, err error) {
	opts := &bind.CallOpts{Context: ctx, BlockNumber: at}
	for i := range t.guilty.All() {
		operator := t.table.Member(i).Operator
		mark, err := c.call.Punished(opts, common.Address(operator), t.proof.Slot.Epoch, t.executedCase().Kind)
		if err != nil {
			return 0, fmt.Errorf("check whether %s was slashed: %w", operator, err)
		}
		if mark == t.evidenceID(operator) {
			n++
		}
	}
	return n, nil
}

// logBlocks is the number of recent blocks whose logs are searched for slashes. It is enough because an offense is
// slashed within a few blocks of its proof.
const logBlocks = 5000

// Convictions returns the contract's recent Convicted events, oldest first, for the given operators or for all if none
// is given. If the provider lacks the logs of the older blocks, it returns the events in the newer ones together with
// an error.
func Convictions(ctx context.Context, l1 L1, at Contracts, head uint64,
	operators ...common.Address) ([]*bindings.EquivocationSlasherConvicted, error) {
	c, err := newSlasherContract(at, l1)
	if err != nil {
		return nil, err
	}
	var accused []common.Hash
	for _, o := range operators {
		accused = append(accused, common.BytesToHash(o[:]))
	}
	return c.logsOf(ctx, head, nil, accused)
}

func (c *slasherContract) convictions(ctx context.Context, ids map[etypes.Hash]bool,
	head uint64) ([]*bindings.EquivocationSlasherConvicted, error) {
	var topics []common.Hash
	for id := range ids {
		topics = append(topics, common.Hash(id))
	}
	return c.logsOf(ctx, head, topics, nil)
}

func (c *slasherContract) logsOf(ctx context.Context, head uint64, ids,
	operators []common.Hash) ([]*bindings.EquivocationSlasherConvicted, error) {
	contract, err := bindings.EquivocationSlasherMetaData.GetAbi()
	if err != nil {
		return nil, fmt.Errorf("read the slasher contract's ABI: %w", err)
	}
	from := c.at.Since
	if head > logBlocks {
		from = max(from, head-logBlocks)
	}
	newest, err := c.l1.HeaderByNumber(ctx, nil) // Providers that limit log ranges require an explicit end.
	if err != nil {
		return nil, fmt.Errorf("read L1 head: %w", err)
	}
	to := max(from, newest.Number.Uint64())
	recent := to-from < ethlogs.Recent // a caller that polls needs only one request
	logs, _, unread := ethlogs.Newest(ctx, from, to, func(from, to uint64) ([]types.Log, error) {
		q := ethereum.FilterQuery{
			FromBlock: new(big.Int).SetUint64(from), ToBlock: new(big.Int).SetUint64(to),
			Addresses: c.at.slashers(),
			Topics:    [][]common.Hash{{contract.Events["Convicted"].ID}, ids, operators},
		}
		if recent {
			return c.l1.FilterLogs(ctx, q)
		}
		return ethlogs.Filter(ctx, c.l1, q)
	})
	var out []*bindings.EquivocationSlasherConvicted
	for _, l := range logs {
		ev, err := c.logs.ParseConvicted(l)
		if err != nil {
			return nil, fmt.Errorf("read convictions: %w", err)
		}
		out = append(out, ev)
	}
	if unread != nil {
		return out, fmt.Errorf("read convictions: %w", unread)
	}
	return out, nil
}

func anyPositive(list []*big.Int) bool {
	for _, v := range list {
		if v.Sign() > 0 {
			return true
		}
	}
	return false
}
