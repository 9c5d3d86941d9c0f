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
	"github.com/espresso-avs/espresso/internal/ethlogs"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// L1 is the part of an Ethereum client that judging needs; *ethclient.Client has it.
type L1 interface {
	bind.ContractCaller
	HeaderByNumber(ctx context.Context, number *big.Int) (*types.Header, error)
	TransactionReceipt(ctx context.Context, tx common.Hash) (*types.Receipt, error)
	FilterLogs(ctx context.Context, q ethereum.FilterQuery) ([]types.Log, error)
}

// Contracts are the addresses that a slasher talks to and believes.
type Contracts struct {
	Slasher           common.Address // EquivocationSlasher
	AllocationManager common.Address // EigenLayer's
	LightClient       common.Address // knows the tables of epochs
	Since             uint64         // L1 block of the deployment: no log is older
}

// slasherContract is EquivocationSlasher as seen from here.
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

// Calldata is the call that proves the evidence. It must have been verified; evidence.ErrOffChain when the contract has
// no call for it.
func Calldata(d etypes.Domain, c *committee.Committee, e *evidence.Evidence) ([]byte, error) {
	return callOf(d, c, e, "prove", nil)
}

// callOf packs prove or claim, whose arguments begin alike.
func callOf(d etypes.Domain, c *committee.Committee, e *evidence.Evidence, verb string, more []any) ([]byte, error) {
	contract, err := bindings.EquivocationSlasherMetaData.GetAbi()
	if err != nil {
		return nil, fmt.Errorf("read the slasher's interface: %w", err)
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
		return contract.Pack(verb+"Lie", append([]any{call.Operator, call.Slot, call.Vote, call.Timeout, call.Proof},
			more...)...)
	default:
		return nil, evidence.ErrOffChain
	}
}

// SimulateCall runs a call of the slasher's contract at the head as anybody would, without paying. A refusal is a
// *revert.Error.
func SimulateCall(ctx context.Context, l1 L1, at Contracts, data []byte) error {
	return simulate(ctx, l1, at, common.Address{}, data, nil)
}

// KindName is an offence by the contract's number.
func KindName(kind uint8) string { return evidence.Kind(kind).String() }

// MaxInFlight is how many transactions a slasher keeps in flight: each case has a commitment, a proof and a claim, and
// many cases come together.
const MaxInFlight = 16

// simulate runs a call after a block; nil: after the newest.
func simulate(ctx context.Context, l1 L1, at Contracts, from common.Address, data []byte, block *big.Int) error {
	if _, err := l1.CallContract(ctx, ethereum.CallMsg{From: from, To: &at.Slasher, Data: data}, block); err != nil {
		return revert.Explain(err)
	}
	return nil
}

// finalRefusals are the contract's refusals that time does not heal. Everything else (EigenLayer paused, nothing
// allocated yet) is tried again.
var finalRefusals = map[string]bool{
	"AlreadyPunished": true, "EpochCapReached": true, "WrongKey": true, "BeforeJoining": true, "EvidenceTooOld": true,
	"NotSlashable": true, "InvalidSignatures": true, "NotCanonical": true, "NotConflicting": true, "InvalidPoint": true,
	"NoLie": true, "NoFork": true,
}

func isFinalRefusal(err error) bool { return finalRefusals[contractError(err)] }

// contractError is the name of the contract's error; empty when it is none.
func contractError(err error) string {
	var r *revert.Error
	if errors.As(err, &r) {
		return r.Name
	}
	return ""
}

// Cut is what one strategy of one operator set lost: magnitudes of the operator's allocation before and after.
type Cut struct {
	Set      uint32         `json:"operator_set"`
	Strategy common.Address `json:"strategy"`
	Before   uint64         `json:"before"`
	After    uint64         `json:"after"`
}

// Slash is what a confirmed transaction really did.
type Slash struct {
	Operator  common.Address   `json:"operator"`            // of a case of many: the last one
	Operators []common.Address `json:"operators,omitempty"` // once for each set in which something was taken
	Tx        common.Hash      `json:"tx"`
	Block     uint64           `json:"block"`
	GasUsed   uint64           `json:"gas_used"`
	Cuts      []Cut            `json:"cuts"`
}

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

// slashed reads from the receipt what was taken: the contract's account of the magnitudes, which AllocationManager's
// own OperatorSlashed must accompany. A case of many is named by the ids of all whom it accuses.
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
		case c.at.Slasher:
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
			return nil, fmt.Errorf("transaction %s claims a slash in set %d that AllocationManager does not confirm",
				tx, cut.Set)
		}
	}
	if len(s.Cuts) == 0 {
		return nil, fmt.Errorf("transaction %s slashed nothing for this case", tx)
	}
	return s, nil
}

// isPunished reports that an operator was punished for this kind and epoch, and that no operator set is left that
// refused then.
func (c *slasherContract) isPunished(ctx context.Context, j *evidence.Joint, operator etypes.Address,
	at *big.Int) (bool, error) {
	opts := &bind.CallOpts{Context: ctx, BlockNumber: at}
	mark, err := c.call.Punished(opts, common.Address(operator), uint64(j.Epoch()), uint8(j.Kind()))
	if err != nil || mark == [32]byte{} {
		return false, err
	}
	if calldata.EvidenceID(uint8(j.Kind()), operator, j.Slot()) != mark {
		return true, nil // for another slot: that case has the rest
	}
	sets, err := c.call.Remaining(opts, mark)
	return err == nil && sets.Sign() == 0, err
}

// punished counts those whom the contract has punished for this very case, by its state after a block.
func (c *slasherContract) punished(ctx context.Context, j *evidence.Joint, table *committee.Committee,
	at *big.Int) (n int, err error) {
	opts := &bind.CallOpts{Context: ctx, BlockNumber: at}
	for i := range j.Guilty().All() {
		operator := table.Member(i).Operator
		mark, err := c.call.Punished(opts, common.Address(operator), uint64(j.Epoch()), uint8(j.Kind()))
		if err != nil {
			return 0, fmt.Errorf("ask whether %s was punished: %w", operator, err)
		}
		if mark == calldata.EvidenceID(uint8(j.Kind()), operator, j.Slot()) {
			n++
		}
	}
	return n, nil
}

// logBlocks bounds how far back logs are asked for; a case is executed within a few blocks of its proof.
const logBlocks = 5000

// Convictions are what the contract announced of these operators (all of them when none is given) in the newest blocks,
// oldest first. If the provider lacks the logs of the older blocks, it returns the convictions in the others together
// with an error.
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
		return nil, fmt.Errorf("read the slasher's interface: %w", err)
	}
	from := c.at.Since
	if head > logBlocks {
		from = max(from, head-logBlocks)
	}
	newest, err := c.l1.HeaderByNumber(ctx, nil) // providers that limit the range want its end
	if err != nil {
		return nil, fmt.Errorf("read L1 head: %w", err)
	}
	to := max(from, newest.Number.Uint64())
	recent := to-from < ethlogs.Recent // a caller that polls needs only one request
	logs, _, unread := ethlogs.Newest(ctx, from, to, func(from, to uint64) ([]types.Log, error) {
		q := ethereum.FilterQuery{
			FromBlock: new(big.Int).SetUint64(from), ToBlock: new(big.Int).SetUint64(to),
			Addresses: []common.Address{c.at.Slasher},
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
