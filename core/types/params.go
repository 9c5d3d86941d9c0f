package types

import (
	"errors"
	"fmt"
)

// Params holds the chain parameters. They are fixed at genesis and stored as immutables in the L1 light client, so all
// operators, contracts and clients use the same values.
type Params struct {
	EpochBlocks uint64 // Blocks per epoch, from 16 to 16,384.
	// RootLag is the maximum number of blocks by which the L1 block at which a proposal reads a future stake table may
	// trail the voter's finalized L1 block.
	RootLag     uint64
	BeaconSteps uint64 // Number of squarings in the verifiable delay function.
	MinWeight   Weight // Minimum total weight. Below it, the previous stake table is reused.
	MaxPayload  uint64 // Maximum payload size in bytes.
	DADraws     uint32 // Number of DA committee seats, drawn by stake, from 1 to 1,024.
	DAPercent   uint32 // Percentage of the seats that must sign a DA certificate, from 51 to 100.
}

// Limits on the parameters. The epoch length is limited because a node that catches up must hold an epoch's blocks.
// maxBeaconSteps equals beacon.MaxDelay.
const (
	MinEpochBlocks = 16
	MaxEpochBlocks = 16_384
	maxBeaconSteps = 1 << 40
	maxPayload     = 1 << 30
	maxDADraws     = 1024
)

// rootDistance is the number of blocks between an epoch's root, which fixes a future stake table, and the epoch's last
// block.
const rootDistance = 5

// DefaultParams returns the parameters for a devnet.
func DefaultParams() Params {
	return Params{EpochBlocks: 600, RootLag: 64, BeaconSteps: 200_000, MinWeight: 1, MaxPayload: 16 << 20, DADraws: 20,
		DAPercent: 80}
}

// Validate returns an error that lists every parameter that is out of range.
func (p *Params) Validate() error {
	var errs []error
	within := func(name string, v, low, high uint64) {
		if v < low || v > high {
			errs = append(errs, fmt.Errorf("%s is %d, want %d to %d", name, v, low, high))
		}
	}
	within("epoch blocks", p.EpochBlocks, MinEpochBlocks, MaxEpochBlocks)
	within("root lag", p.RootLag, 1, 1<<32)
	within("beacon steps", p.BeaconSteps, 1, maxBeaconSteps)
	within("minimum weight", uint64(p.MinWeight), 1, 1<<62)
	within("maximum payload", p.MaxPayload, 1, maxPayload)
	within("DA draws", uint64(p.DADraws), 1, maxDADraws)
	within("DA percent", uint64(p.DAPercent), 51, 100)
	return errors.Join(errs...)
}

// Last returns the height of the last block of epoch e. The genesis block, at height 0, precedes epoch 0.
func (p *Params) Last(e Epoch) Height { return Height((uint64(e) + 1) * p.EpochBlocks) }

// First returns the height of the first block of epoch e.
func (p *Params) First(e Epoch) Height { return Height(uint64(e)*p.EpochBlocks + 1) }

// Root returns the height of epoch e's root, the block that determines the stake table of epoch e+2.
func (p *Params) Root(e Epoch) Height { return p.Last(e) - rootDistance }

// EpochOf returns the epoch of the block at height h. The genesis block counts as epoch 0.
func (p *Params) EpochOf(h Height) Epoch {
	if h == 0 {
		return 0
	}
	return Epoch((uint64(h) - 1) / p.EpochBlocks)
}

// CoinSeed returns keccak256(abi.encode(seed, epoch)), where seed is the previous epoch's leader seed. The result
// determines the winners of fallback eras if the operators have not jointly generated a common coin for the epoch (Rule
// R10).
func CoinSeed(seed Hash, epoch Epoch) Hash { return hashWords(seed, uintWord(uint64(epoch))) }
