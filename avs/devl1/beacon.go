package devl1

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sort"
	"sync"
	"sync/atomic"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/internal/atomicfile"
)

// GenesisFork is the fork version that deposits on a development chain are signed for. No public network uses it.
var GenesisFork = [4]byte{'d', 'e', 'v', 1}

// DepositContract is the address of the deposit contract. Its address and code are the same as on mainnet.
var DepositContract = common.HexToAddress("0x00000000219ab540356cBB839Cbe05303d7705Fa")

const (
	slotsPerEpoch = 32
	rootsKept     = 8191 // The number of beacon block roots that the execution layer stores (EIP-4788).
)

// beaconChain simulates a beacon chain with one honest proposer and one beacon block per execution block. Its blocks
// and states are derived from the execution blocks and from the validator registry, so it only stores the registry, and
// only when the registry changes. beaconrules.go contains the state transition.
type beaconChain struct {
	chain   *core.BlockChain
	file    string // Empty if the chain is only kept in memory.
	inputs  genesisInputs
	pruning bool
	gloas   atomic.Uint64 // The first block of the Gloas fork, or 0.

	mu       sync.Mutex
	stakings []staking // Sorted by block number. mu guards this field and the following ones.
	gains    map[beaconchain.Pubkey]int64
	slashed  map[beaconchain.Pubkey]bool

	depositDelay uint64 // slots that a new deposit spends in the queue
}

// staking is the validator registry and the queues, as of one execution block.
type staking struct {
	Number     uint64                  `json:"number"`
	Block      common.Hash             `json:"block"`
	Validators []beaconchain.Validator `json:"validators"`
	Balances   []uint64                `json:"balances"` // gwei
	Due        []*types.Withdrawal     `json:"due"`      // The withdrawals that the next block pays.
	Paid       uint64                  `json:"paid"`     // The number of withdrawals paid before those in Due.

	// Versions 0.1.0 and 0.2.0 had no queues, so their files are read as having empty ones.
	Deposits       []pendingDeposit                `json:"pending_deposits,omitempty"`
	Withdrawals    []beaconchain.PartialWithdrawal `json:"pending_withdrawals,omitempty"`
	Consolidations []beaconchain.Consolidation     `json:"pending_consolidations,omitempty"`
	// Deferred holds the block's requests under Gloas, where the next block applies them.
	Deferred [][]byte `json:"deferred_requests,omitempty"`

	slot uint64 // The block's slot. It is only set while the block is applied.
}

// pendingDeposit is a deposit in the queue.
type pendingDeposit struct {
	beaconchain.Deposit
	Slot uint64 // the first slot in which it can be applied
}

func (s *staking) clone() staking {
	out := *s
	out.Validators, out.Balances = slices.Clone(s.Validators), slices.Clone(s.Balances)
	out.Deposits, out.Withdrawals = slices.Clone(s.Deposits), slices.Clone(s.Withdrawals)
	out.Consolidations = slices.Clone(s.Consolidations)
	return out
}

// sameAs reports whether two registries differ only in the block that they belong to.
func (s *staking) sameAs(o *staking) bool {
	return slices.Equal(s.Validators, o.Validators) && slices.Equal(s.Balances, o.Balances) &&
		slices.Equal(s.Due, o.Due) && slices.Equal(s.Deposits, o.Deposits) &&
		slices.Equal(s.Withdrawals, o.Withdrawals) && slices.Equal(s.Consolidations, o.Consolidations) &&
		slices.EqualFunc(s.Deferred, o.Deferred, bytes.Equal)
}

func (s *staking) queuedDeposits() []beaconchain.Deposit {
	out := make([]beaconchain.Deposit, len(s.Deposits))
	for i := range s.Deposits {
		out[i] = s.Deposits[i].Deposit
	}
	return out
}

const beaconFile = "beacon.json"

func openBeaconChain(chain *core.BlockChain, cfg Config, inputs *genesisInputs) (*beaconChain, error) {
	b := &beaconChain{
		chain:   chain,
		inputs:  *inputs,
		pruning: cfg.Prune,
		gains:   map[beaconchain.Pubkey]int64{},
		slashed: map[beaconchain.Pubkey]bool{},
	}
	b.gloas.Store(inputs.GloasBlock)
	if cfg.DataDir == "" {
		return b, nil
	}
	b.file = filepath.Join(cfg.DataDir, beaconFile)
	raw, err := os.ReadFile(b.file)
	if errors.Is(err, fs.ErrNotExist) {
		return b, nil
	}
	if err == nil {
		err = json.Unmarshal(raw, &b.stakings)
	}
	if err != nil {
		return nil, fmt.Errorf("read the devnet's validators: %w", err)
	}
	return b, nil
}

// at returns the validator registry after an execution block. It ignores registries that were stored for blocks that
// were reorged out.
func (b *beaconChain) at(block *types.Header) staking {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, s := range slices.Backward(b.stakings) {
		if s.Number <= block.Number.Uint64() && (s.Block == block.Hash() ||
			s.Block == b.chain.GetCanonicalHash(s.Number)) {
			return s
		}
	}
	return staking{}
}

// slotSeconds returns the length of a slot, or 0 if each execution block is a slot.
func (b *beaconChain) slotSeconds() uint64 {
	if extra := b.chain.Genesis().Extra(); len(extra) == 1 {
		return uint64(extra[0])
	}
	return 0
}

// slotOf returns the slot that contains an execution block.
func (b *beaconChain) slotOf(execution *types.Header) uint64 {
	if length := b.slotSeconds(); length != 0 {
		return (execution.Time - b.chain.Genesis().Time()) / length
	}
	return execution.Number.Uint64()
}

// lastOf returns the last execution block in a slot, or nil if the slot has none.
func (b *beaconChain) lastOf(slot uint64) *types.Header {
	later := sort.Search(int(b.chain.CurrentBlock().Number.Uint64())+1, func(number int) bool {
		h := b.chain.GetHeaderByNumber(uint64(number))
		return h == nil || b.slotOf(h) > slot
	})
	if h := b.chain.GetHeaderByNumber(uint64(later - 1)); h != nil && b.slotOf(h) == slot {
		return h
	}
	return nil
}

// block returns the beacon block that contains an execution block, and the state after it.
func (b *beaconChain) block(execution *types.Header) (h beaconchain.Header, s *beaconchain.State, err error) {
	state, newState := b.at(execution), beaconchain.NewState
	if b.isGloas(execution.Number.Uint64()) {
		newState = beaconchain.NewGloasState
	}
	if s, err = newState(b.slotOf(execution), state.Validators, state.Balances); err != nil {
		return h, nil, err
	}
	if len(state.Deposits) > 0 {
		if s, err = s.WithPendingDeposits(state.queuedDeposits()); err != nil {
			return h, nil, err
		}
	}
	if b.slotSeconds() != 0 {
		if s, err = s.WithProposersInTurn(); err != nil {
			return h, nil, err
		}
	}
	h = beaconchain.Header{Slot: s.Slot(), State: s.Root(), Body: execution.Hash()}
	if execution.ParentBeaconRoot != nil {
		h.Parent = *execution.ParentBeaconRoot
	}
	return h, s, nil
}

// extend applies an execution block to the validators, before that block is inserted into the chain.
func (b *beaconChain) extend(parent *types.Header, block *types.Block, requests [][]byte) error {
	before := b.at(parent)
	b.mu.Lock()
	defer b.mu.Unlock()
	next := before.clone()
	next.Number, next.Block, next.slot = block.NumberU64(), block.Hash(), b.slotOf(block.Header())
	next.applyWithdrawals()
	if b.isGloas(next.Number) {
		requests, next.Deferred = before.Deferred, requests
	}
	for _, r := range requests {
		next.applyRequests(r[0], r[1:], b.depositDelay)
	}
	next.applyRewards(b.gains, b.slashed)
	clear(b.gains)
	clear(b.slashed)
	next.advance()
	if len(before.Due) == 0 && next.sameAs(&before) {
		return nil
	}
	b.stakings = append(b.stakings, next)
	b.prune(next.Number)
	return b.save()
}

// prune drops the registries of blocks whose beacon roots the execution layer no longer stores.
func (b *beaconChain) prune(head uint64) {
	for len(b.stakings) > 1 && b.stakings[1].Number+rootsKept < head {
		b.stakings = b.stakings[1:]
	}
}

func (b *beaconChain) save() error {
	if b.file == "" {
		return nil
	}
	raw, err := json.Marshal(b.stakings)
	if err == nil {
		err = atomicfile.Write(b.file, raw, 0o600)
	}
	if err != nil {
		return fmt.Errorf("write the devnet's validators: %w", err)
	}
	return nil
}

// RewardValidator adds gwei, which may be negative, to a validator's balance in the next block.
func (l *L1) RewardValidator(key beaconchain.Pubkey, gwei int64) {
	b := l.producer.beacon
	b.mu.Lock()
	defer b.mu.Unlock()
	b.gains[key] += gwei
}

// SlashValidator makes the beacon chain slash a validator by the given amount in the next block.
func (l *L1) SlashValidator(key beaconchain.Pubkey, gwei uint64) {
	b := l.producer.beacon
	b.mu.Lock()
	defer b.mu.Unlock()
	b.gains[key] -= int64(gwei)
	b.slashed[key] = true
}

// DelayDeposits makes future deposits wait in the beacon chain's queue for the given number of slots, as they do on a
// public network. By default, a deposit is applied in the slot of its transaction.
func (l *L1) DelayDeposits(slots uint64) {
	b := l.producer.beacon
	b.mu.Lock()
	defer b.mu.Unlock()
	b.depositDelay = slots
}
