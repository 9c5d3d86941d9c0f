package rollup

import (
	"context"
	"encoding/binary"
	"errors"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// errSilence ends the following of the sequencer: Ethereum heard nothing of it, and goes first.
var errSilence = errors.New("the sequencer is silent on Ethereum")

// passedKey is where the chain's database has Node.passed. A node that starts while the sequencer is away needs it.
var passedKey = []byte("espresso/rollup/passed")

func (n *Node) loadPassed() uint64 {
	raw, err := n.chain.ChainDb().Get(passedKey)
	if err != nil || len(raw) != 8 {
		return 0
	}
	return binary.BigEndian.Uint64(raw)
}

// pass remembers that the sequencer's blocks up to a height are derived.
func (n *Node) pass(height uint64) {
	if height <= n.passed.Load() {
		return
	}
	n.passed.Store(height)
	if err := n.chain.ChainDb().Put(passedKey, binary.BigEndian.AppendUint64(nil, height)); err != nil {
		n.from.Log.Warn().Err(err).Msg("how far the sequencer was followed is not saved")
	}
}

// silence is the first one that is not over for this chain. It is due once the sequencer's blocks before it are
// derived.
func (n *Node) silence() (s derive.Silence, due bool, err error) {
	for _, s := range n.from.Ethereum.Silences() {
		if n.passed.Load() < uint64(s.Cut) {
			return s, false, nil
		}
		on, next, err := s.Next(n.chain.BlockChain())
		if err != nil || next != 0 || s.Open && on != nil {
			return s, err == nil, err
		}
	}
	return s, false, nil
}

// finalHeight returns the sequencer height up to which blocks can no longer be rolled back. This is the last
// checkpoint on Ethereum, or the cutoff of an earlier sequencer outage whose blocks are still to be derived.
func (n *Node) finalHeight() (types.Height, error) {
	checkpoint := n.from.Ethereum.Checkpoint() // read first, so that Silences includes every outage before it
	for _, s := range n.from.Ethereum.Silences() {
		if _, next, err := s.Next(n.chain.BlockChain()); err != nil || next != 0 {
			return min(checkpoint, s.Cut), err
		}
	}
	return checkpoint, nil
}

// listen stops the following of the sequencer when a silence is due.
func (n *Node) listen(ctx context.Context, stop context.CancelCauseFunc) {
	for {
		news := n.from.Ethereum.News()
		if _, due, err := n.silence(); err == nil && due {
			stop(errSilence)
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-news:
		}
	}
}

// outlast makes blocks from the inbox alone for as long as a silence is due (derive, rule 7).
func (n *Node) outlast(ctx context.Context) error {
	for {
		news := n.from.Ethereum.News()
		s, due, err := n.silence()
		if err != nil || !due {
			return err
		}
		on, next, err := s.Next(n.chain.BlockChain())
		if err != nil {
			return err
		}
		if next == 0 { // all that Ethereum has finalized is done
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-news:
			}
			continue
		}
		if err := n.takeBack(on.Number.Uint64(), s); err != nil {
			return err
		}
		l1, err := n.from.Ethereum.Block(ctx, next)
		if err != nil {
			n.from.Log.Warn().Err(err).Uint64("l1_block", next).Msg("a block of Ethereum is unknown; trying again")
			if err := sleep(ctx, time.Second); err != nil {
				return err
			}
			continue
		}
		var attributes []*derive.Attributes
		for _, pipeline := range n.pipelines() {
			a, err := pipeline.Silent(ctx, l1)
			if err != nil {
				return err
			}
			attributes = append(attributes, a)
		}
		if err := n.extend(ctx, attributes); err != nil {
			return err
		}
	}
}

// takeBack undoes the blocks behind a number.
func (n *Node) takeBack(number uint64, s derive.Silence) error {
	head := n.chain.BlockChain().CurrentBlock().Number.Uint64()
	if head <= number {
		return nil
	}
	if err := n.setHead(number); err != nil {
		return err
	}
	n.from.Log.Warn().Uint64("blocks", head-number).Uint64("checkpoint", uint64(s.Cut)).Uint64("l1_block", s.First).
		Msg("no checkpoint of the sequencer came to Ethereum: blocks behind the last one are taken back, and the " +
			"inbox alone makes new ones; what was sequenced comes behind them")
	return nil
}
