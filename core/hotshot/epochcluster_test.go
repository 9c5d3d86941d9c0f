package hotshot_test

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// epochBlocks is the shortest allowed epoch. In epoch 0, block 11 then fixes the stake table of epoch 2.
const epochBlocks = 16

// newEpochCluster returns a cluster with short epochs, for which L1 blocks 100 to 120 have long been finalized.
func newEpochCluster(t testing.TB, n int, members func(types.Epoch) []types.OperatorIndex) *cluster {
	t.Helper()
	h := newClusterOf(t, n, epochBlocks, members)
	h.silent = true
	h.startEpochs()
	return h
}

func (cl *cluster) startEpochs() {
	cl.start()
	for i := range cl.nodes {
		cl.finalized(types.OperatorIndex(i), 100, 120)
	}
	cl.nowMs += 60_000
}

func (cl *cluster) finalized(i types.OperatorIndex, from, to uint64) {
	var refs []types.L1Ref
	for n := from; n <= to; n++ {
		refs = append(refs, types.L1Ref{Number: n, Hash: types.Hash{byte(n)}})
	}
	cl.step(i, "", hotshot.L1Finalized{L1: refs})
}

// run lets leaders propose until every connected node has decided the given height.
func (cl *cluster) run(to types.Height) {
	cl.t.Helper()
	cl.deliverAll()
	for range 40 + 4*to {
		done := true
		for _, r := range cl.nodes {
			done = done && (r.disconnected || r.height() >= to)
		}
		if done {
			return
		}
		if l := cl.leader(); l.build != nil && l.build.Slot.Rank() == l.Rank() && (l.record.Proposed == nil ||
			l.record.Proposed.Slot != l.build.Slot) {
			cl.answerBuild(l.index, uint64(3+len(l.decided)%5))
		}
		cl.deliverAll()
		cl.answerFetches()
	}
	cl.t.Fatalf("no node decided height %d: %s", to, cl.heights())
}

func (r *replica) height() types.Height {
	if n := len(r.decided); n > 0 {
		return r.decided[n-1].Block.Height
	}
	return 0
}

func (cl *cluster) heights() (out string) {
	for _, r := range cl.nodes {
		out += fmt.Sprintf("%d: height %d in %s; ", r.index, r.height(), r.Rank())
	}
	return out
}

// answerFetches serves the requests for blocks and end-of-epoch proofs (handovers) from the other nodes' disks.
func (cl *cluster) answerFetches() {
	cl.t.Helper()
	for more := true; more; {
		more = false
		for i, r := range cl.nodes {
			if r.disconnected {
				continue
			}
			fetch, hand := r.fetch, r.handOverFetches
			r.fetch, r.handOverFetches = nil, nil
			for _, f := range fetch {
				if chain := cl.storedFor(r, f.Block, f.Ancestors); len(chain) > 0 {
					more = true
					cl.step(types.OperatorIndex(i), "x", hotshot.BlocksFetched{Blocks: chain})
				}
			}
			for _, f := range hand {
				if m := cl.handOverInto(f.Into); m != nil {
					more = true
					cl.receive(0, types.OperatorIndex(i), m)
				}
			}
		}
	}
}

func (cl *cluster) storedFor(r *replica, hash types.Hash, ancestors int) (chain []verify.Verified[*types.Block]) {
	for len(chain) <= ancestors {
		b := cl.blockOf(hash)
		if b == nil {
			break
		}
		v, err := r.verifier.Block(b)
		if err != nil {
			cl.t.Fatalf("block %d: %v", b.Height, err)
		}
		chain = append(chain, v)
		hash = b.Parent
	}
	return chain
}

func (cl *cluster) blockOf(hash types.Hash) *types.Block {
	for _, r := range cl.nodes {
		if b := r.stored[hash]; b != nil {
			return b
		}
	}
	return nil
}

// handOverInto returns the proof that starts an epoch (its handover) from any node that has stored it.
func (cl *cluster) handOverInto(e types.Epoch) *types.HandOverMsg {
	for _, r := range cl.nodes {
		for _, m := range r.handOvers {
			if m.Into == e {
				return m
			}
		}
	}
	return nil
}

// wantAgreement fails unless all nodes decided one chain without gaps and without the empty closing blocks that only
// serve to finalize an epoch.
func (cl *cluster) wantAgreement() {
	cl.t.Helper()
	chain := map[types.Height]types.Hash{}
	for _, r := range cl.nodes {
		for i, d := range r.decided {
			if d.Block.Closing() || i > 0 && d.Block.Height != r.decided[i-1].Block.Height+1 {
				cl.t.Fatalf("node %d decided height %d (closing %v) at %d", r.index, d.Block.Height, d.Block.Closing(),
					i)
			}
			if first, ok := chain[d.Block.Height]; ok && first != d.Hash {
				cl.t.Fatalf("fork at height %d", d.Block.Height)
			}
			chain[d.Block.Height] = d.Hash
			again, err := hotshot.DecodeAgenda(hotshot.EncodeAgenda(d.Agenda))
			if err != nil || !reflect.DeepEqual(again, d.Agenda) {
				cl.t.Fatalf("agenda: %v", err)
			}
		}
		var last types.Epoch
		for _, s := range r.signed {
			e := epochOf(s)
			if e < last {
				cl.t.Fatalf("node %d signed %T of epoch %d after epoch %d", r.index, s, e, last)
			}
			last = e
		}
	}
}

func epochOf(s types.Statement) types.Epoch {
	switch s := s.(type) {
	case types.Vote:
		return s.Slot.Epoch
	case types.Proposal:
		return s.Slot.Epoch
	case types.Timeout:
		return s.Epoch
	case types.Coin:
		return s.Epoch
	}
	return 0
}
