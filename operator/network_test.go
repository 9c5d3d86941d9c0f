package operator

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/consensus"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// The chain continues with one of four nodes offline. That node then restarts from its disk, catches up and votes
// again.
func TestNodeRejoinsAfterBeingOffline(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, nil, func(t *testing.T, w *cluster) {
		w.runAll()
		w.awaitTransaction(0, w.submit(0, 1, "before"))
		w.stop(3)
		for k := range 6 {
			w.awaitTransaction(0, w.submit(k%3, 1, fmt.Sprint("without it ", k)))
		}
		w.run(3)
		last := w.submit(3, 1, "after")
		at := w.awaitTransaction(0, last)
		if got := w.awaitTransaction(3, last); got != at {
			t.Fatalf("the node that came back has it at height %d, the others at %d", got, at)
		}
		for h := types.Height(0); h <= at; h++ {
			want, err := w.nodes[0].disk.HashAt(h)
			if err != nil {
				t.Fatal(err)
			}
			if got, err := w.nodes[3].disk.HashAt(h); err != nil || got != want {
				t.Fatalf("height %d: %s and %s (%v)", h, got, want, err)
			}
		}
	})
}

func TestNodesResumeAfterAllRestart(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, nil, func(t *testing.T, w *cluster) {
		w.runAll()
		first := w.awaitTransaction(0, w.submit(1, 9, "first life"))
		for i := range w.nodes {
			w.stop(i)
		}
		for i := range w.nodes {
			w.run(i)
		}
		second := w.submit(2, 9, "second life")
		if at := w.awaitTransaction(0, second); at <= first {
			t.Fatalf("second life at height %d, first at %d", at, first)
		}
		w.checkResumption(2)
		for i := range w.nodes {
			if h, err := w.nodes[i].disk.Transaction(second); err == nil && h.Height <= first {
				t.Fatalf("node %d rewrote height %d", i, h.Height)
			}
		}
	})
}

// checkResumption collects Resume signatures, which authorize restarting the L1 light client, through node i. All nodes
// must sign the same statement, which must match the decided chain.
func (cl *cluster) checkResumption(i int) {
	cl.t.Helper()
	table := cl.start.Tables[0]
	var got *api.Resumption
	cl.eventually("everybody signs", func() (all bool) {
		var err error
		if got, err = cl.nodes[i].resumption.Collect(cl.t.Context()); err != nil {
			cl.t.Fatal(err)
		}
		return len(got.Signatures) == len(cl.nodes)
	})
	for k, m := range table.Members() {
		if err := table.Verify(types.OperatorIndex(k), cl.start.Domain.Digest(got.Statement),
			got.Signatures[m.Operator]); err != nil {
			cl.t.Errorf("signature of operator %d: %v", k, err)
		}
	}
	first, err := cl.nodes[0].disk.BlockAt(1)
	if err != nil {
		cl.t.Fatal(err)
	}
	if s := got.Statement; s.Height != 1 || s.Block != first.Hash() || s.Table != table.Commitment() ||
		s.NextTable != table.Commitment() || s.L1.Hash.IsZero() {
		cl.t.Errorf("they sign %+v", s)
	}
}

// connectStranger connects with an operator's key, and lets the test send arbitrary messages.
func (cl *cluster) connectStranger(i int) (*p2p.Network, func()) {
	cl.t.Helper()
	identity, _, err := crypto.GenerateEd25519Key(rand.Reader)
	if err != nil {
		cl.t.Fatal(err)
	}
	table := cl.start.Tables[0]
	self := table.Member(types.OperatorIndex(i)).Operator
	members := p2p.NewCommittees(cl.start.Domain, self)
	members.Set(table)
	host := cl.addHost()
	n, err := p2p.New(p2p.Config{Listen: []string{hostPort(host, 9470)}, Simulation: host, Identity: identity,
		Domain: cl.start.Domain, Operator: self, Signer: stolenKey{cl, i},
		Members: members, Handler: func(context.Context, types.Address, p2p.Class, []byte) error { return nil },
		Log: zerolog.Nop(),
		Topics: []p2p.Topic{{Name: consensus.TopicEvidence, MaxSize: 4096,
			Validate: func(context.Context, types.Address, []byte) error { return nil }}}})
	if err != nil {
		cl.t.Fatal(err)
	}
	var peers []p2p.Peer
	for k, m := range table.Members() {
		if k != i {
			peers = append(peers, p2p.Peer{Operator: m.Operator, Socket: cl.start.Sockets[k]})
		}
	}
	if err := n.SetPeers(peers); err != nil {
		cl.t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = n.Run(ctx)
	}()
	return n, func() {
		cancel()
		<-done
	}
}

// stolenKey signs anything, because it has no slashing protection.
type stolenKey struct {
	w *cluster
	i int
}

func (s stolenKey) Sign(st types.Statement) (types.Signature, error) {
	return s.w.keys[s.i].Sign(s.w.start.Domain.Digest(st)), nil
}

func (cl *cluster) eventually(what string, holds func() bool) {
	cl.t.Helper()
	ctx, cancel := context.WithTimeout(cl.t.Context(), 5*time.Minute)
	defer cancel()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for !holds() {
		select {
		case <-ctx.Done():
			cl.t.Fatalf("not seen: %s", what)
		case <-tick.C:
		}
	}
}

// A compromised key signs two different votes in one view. Every honest node must serve valid evidence against that
// operator only.
func TestNodesServeEvidenceOfDoubleVote(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, nil, func(t *testing.T, w *cluster) {
		for i := range 3 {
			w.run(i)
		}
		w.await(0, 1)
		n, leave := w.connectStranger(3)
		defer leave()
		w.eventually("the stranger is connected with everybody", func() bool { return n.Connected() == 3 })
		slot := types.Slot{View: w.status(0).Rank.View + 5}
		for k := byte(1); k <= 2; k++ {
			v := types.Vote{Slot: slot, Block: types.Hash{k}, Justify: types.Rank{View: slot.View - 1}}
			sig, _ := stolenKey{w, 3}.Sign(v)
			n.Send(w.start.Tables[0].Member(0).Operator, p2p.ClassConsensus,
				types.EncodeMessage(&types.VoteMsg{Signed: types.Signed[types.Vote]{Body: v, Signer: 3, Sig: sig}}))
		}
		for i := range 3 {
			w.eventually(fmt.Sprintf("node %d has the evidence", i), func() bool {
				return len(w.nodes[i].evidence.Cases()) == 1
			})
			c := w.nodes[i].evidence.Cases()[0]
			e, err := evidence.Decode(c.Evidence)
			if err != nil || e.Verify(w.start.Domain, w.start.Tables[0]) != nil ||
				c.Operator != w.start.Tables[0].Member(3).Operator {
				t.Fatalf("node %d: case %+v does not stand (%v)", i, c, err)
			}
		}
	})
}

// An operator sends many kinds of invalid messages. The chain must continue, and each recipient must disconnect the
// sender.
func TestNodeDisconnectsPeerOnInvalidMessages(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	const n = 7
	runCluster(t, n, nil, func(t *testing.T, w *cluster) {
		for i := range n - 1 {
			w.run(i)
		}
		w.await(0, 1)
		good := types.EncodeMessage(&types.VoteMsg{})
		other := w.start.Domain
		other.ChainID++
		body := types.Timeout{View: 3}
		foreign := types.EncodeMessage(&types.TimeoutMsg{Cert: types.HandOverQC(0, w.start.Genesis.Hash()),
			Signed: types.Signed[types.Timeout]{
				Body: body, Signer: n - 1, Sig: w.keys[n-1].Sign(other.Digest(body))}})
		offCurve := types.EncodeMessage(&types.QCMsg{QC: types.QC{Slot: types.Slot{View: 9},
			Signers: types.NewBitmap(0, 1, 2, 3, 4, 5, 6), Sig: types.Signature{1}}})
		stranger, leave := w.connectStranger(n - 1)
		defer leave()
		for i, bad := range []struct {
			name  string
			class p2p.Class
			body  []byte
		}{
			{"random bytes", p2p.ClassConsensus, []byte("\x01\xff garbage")},
			{"random proposal", p2p.ClassBulk, []byte("\x01\x00\x00\x00\x09 garbage")},
			{"a vote that ends early", p2p.ClassConsensus, good[:len(good)-1]},
			{"a certificate off the curve", p2p.ClassConsensus, offCurve},
			{"a signature for another chain", p2p.ClassConsensus, foreign},
			{"a vote of somebody else", p2p.ClassConsensus,
				types.EncodeMessage(&types.VoteMsg{Signed: types.Signed[types.Vote]{
					Body:   types.Vote{Slot: types.Slot{View: 9}, Block: types.Hash{1}, Justify: types.Rank{View: 8}},
					Signer: 1,
					Sig:    types.Signature{1}}})},
		} {
			target := w.start.Tables[0].Member(types.OperatorIndex(i)).Operator
			w.eventually(bad.name+": connected", func() bool { return linked(stranger, target) })
			stranger.Send(target, bad.class, bad.body)
			w.eventually(bad.name+": cut", func() bool { return !linked(stranger, target) })
		}
		w.awaitTransaction(1, w.submit(0, 1, "still alive"))
	})
}

func linked(n *p2p.Network, to types.Address) bool {
	for _, p := range n.Peers() {
		if p.Operator == to {
			return p.Connected
		}
	}
	return false
}

// A large payload is sent ahead of its block. The DA committee, which stores full payloads, signs a certificate for it.
// The header must reference that certificate, and every node must get the payload.
func TestLargePayloadCarriesDACertificate(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, nil, func(t *testing.T, w *cluster) {
		w.runAll()
		w.await(0, 1)
		for k := range 4 {
			large := strings.Repeat(fmt.Sprintf("large transaction %d ", k), 20_000)
			tx := w.submit(k, 9, large)
			for i := range w.nodes {
				b, txs := w.block(i, w.awaitTransaction(i, tx))
				if !slices.Contains(txs, tx) {
					t.Errorf("the payload of node %d at height %d lacks the transaction", i, b.Height)
				}
				if b.DA == nil || b.DA.Hash() != b.Header.DACert {
					t.Errorf("the block of node %d at height %d has no DA certificate", i, b.Height)
				}
			}
		}
	})
}

// Rule R3 with real signatures. Votes are aggregated in a tree, even while one of seven operators, possibly
// an inner node, is offline.
func TestNodesAggregateVotesInTree(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 7, nil, func(t *testing.T, w *cluster) {
		w.treeFrom = 1
		w.runAll()
		for k := range 5 {
			w.awaitTransaction(0, w.submit(k, 1, fmt.Sprint("up the tree ", k)))
		}
		w.stop(6)
		for k := range 5 {
			w.awaitTransaction(1, w.submit(k, 1, fmt.Sprint("around a gap ", k)))
		}
	})
}
