package rollup

import (
	"context"
	"encoding/binary"
	"errors"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/rollup/derive"
)

const (
	simStartSecond = 1_000
	simSlotSeconds = 3 // short, so that a run has few rollup blocks
)

// simL1 is a fake Ethereum: the events of the light client and of the inboxes.
type simL1 struct {
	head, final uint64
	checkpoints []registry.Checkpoint
	entries     map[common.Address][]registry.Entry
}

func simL1Ref(number uint64) types.L1Ref {
	return types.L1Ref{Number: number, Hash: types.Keccak(binary.BigEndian.AppendUint64([]byte("l1"), number))}
}

func simL1Time(number uint64) uint64 { return simStartSecond + simSlotSeconds*number }

func (l *simL1) addEntry(contract common.Address, e registry.Entry) {
	e.Number, e.L1 = uint64(len(l.entries[contract])), simL1Ref(l.head)
	l.entries[contract] = append(l.entries[contract], e)
}

func (l *simL1) lastCheckpoint() types.Height {
	if len(l.checkpoints) == 0 {
		return 0
	}
	return l.checkpoints[len(l.checkpoints)-1].Height
}

var errSimProvider = errors.New("the simulated provider cannot serve the request")

// simProvider is the simulated Ethereum RPC provider of one node.
type simProvider struct {
	l1      *simL1
	oldest  uint64 // it has pruned the logs of earlier blocks
	offline bool   // requests for a block fail
}

func (p *simProvider) checkpoints(_ context.Context, from registry.CheckpointCursor,
	to types.L1Ref) (found []registry.Checkpoint, next registry.CheckpointCursor, err error) {
	for _, c := range p.l1.checkpoints {
		if c.L1.Number < from.Next || c.L1.Number > to.Number {
			continue
		}
		if c.L1.Number < p.oldest { // the real reader also fails if checkpoint logs were pruned
			return nil, from, errSimProvider
		}
		found = append(found, c)
	}
	return found, registry.CheckpointCursor{Next: to.Number + 1}, nil
}

func (p *simProvider) entries(_ context.Context, contract common.Address, from uint64,
	to types.L1Ref) (found []registry.Entry, err error) {
	for _, e := range p.l1.entries[contract] {
		if e.L1.Number >= max(from, p.oldest) && e.L1.Number <= to.Number {
			found = append(found, e)
		}
	}
	return found, nil
}

func (p *simProvider) inboxHash(_ context.Context, contract common.Address,
	at types.L1Ref) (hash common.Hash, err error) {
	for _, e := range p.l1.entries[contract] {
		if e.L1.Number <= at.Number && err == nil {
			hash, err = e.HashAfter(hash)
		}
	}
	return hash, err
}

func (p *simProvider) block(_ context.Context, number uint64) (derive.L1Block, error) {
	if p.offline {
		return derive.L1Block{}, errSimProvider
	}
	return derive.L1Block{Number: number, Hash: common.Hash(simL1Ref(number).Hash), Seconds: simL1Time(number)}, nil
}

func (p *simProvider) seconds(_ context.Context, block types.L1Ref) (uint64, error) {
	return simL1Time(block.Number), nil
}

// simSequencer is a fake sequencer: its final blocks, starting with height 1.
type simSequencer []simBlock

type simBlock struct {
	timestampMs  uint64
	l1           uint64
	transactions []payload.Transaction
}

func (s simSequencer) tip() types.Height { return types.Height(len(s)) }

func (s simSequencer) namespace(height types.Height, id types.NamespaceID) *client.Namespace {
	b := s[height-1]
	out := &client.Namespace{Height: height, TimestampMs: b.timestampMs, L1: simL1Ref(b.l1), ID: id,
		Block: types.Keccak(binary.BigEndian.AppendUint64(nil, uint64(height)))}
	for _, tx := range b.transactions {
		if tx.Namespace == id {
			out.Transactions = append(out.Transactions, tx)
		}
	}
	return out
}
