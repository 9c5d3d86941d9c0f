package fullcert

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/operator/store"
)

const (
	operators = 12
	height    = 32
	wait      = time.Second
)

// network connects the collectors of all operators. Consensus has certified the child of height 32 without the last
// three operators.
type network struct {
	t          *testing.T
	chain      *apitest.Chain
	table      *committee.Committee
	checkpoint *types.Checkpoint
	nodes      []*Collector
	tips       []types.Height
	now        time.Time
	forged     []types.Address
	lost       func(from, to types.Address, m types.Message) bool
}

// memory is a Store with one checkpoint.
type memory struct {
	checkpoint *types.Checkpoint
	values     map[string][]byte
}

func (m memory) Checkpoint(h types.Height) (*types.Checkpoint, error) {
	if h != m.checkpoint.Parent.Height {
		return nil, store.ErrNotFound
	}
	return m.checkpoint, nil
}

func (m memory) PutMetaUnsynced(name string, value []byte) error {
	m.values[name] = value
	return nil
}

func (m memory) Meta(name string) ([]byte, error) {
	if value, ok := m.values[name]; ok {
		return value, nil
	}
	return nil, store.ErrNotFound
}

func newNetwork(t *testing.T, protocol types.Protocol) *network {
	t.Helper()
	chain := apitest.NewChain(t, 1, slices.Repeat([]types.Weight{1}, operators)...)
	w := &network{t: t, chain: chain, table: chain.Committee.WithTerms(committee.Terms{Protocol: protocol}),
		tips: make([]types.Height, operators), lost: func(_, _ types.Address, _ types.Message) bool { return false }}
	parent := types.Words{Slot: types.Slot{View: height}, Height: height}
	child := types.Words{Slot: types.Slot{View: height + 1}, Height: height + 1, Parent: parent.Hash(),
		Justify: parent.Slot}
	w.checkpoint = &types.Checkpoint{Parent: parent, Child: child,
		Cert: chain.Certify(&child, types.NewBitmap(0, 1, 2, 3, 4, 5, 6, 7, 8))}
	verifier := verify.New(verify.Config{Domain: chain.Domain, Committees: verify.FixedCommittees{w.table},
		Crypto: verify.BLS{}, Params: types.DefaultParams()})
	for i := range types.OperatorIndex(operators) {
		self := w.table.Operator(i)
		w.nodes = append(w.nodes, New(Config{Self: self, Params: types.DefaultParams(), Verifier: verifier, Wait: wait,
			Table:  func(types.Epoch) (*committee.Committee, bool) { return w.table, true },
			Tip:    func() types.Height { return w.tips[i] },
			Store:  memory{w.checkpoint, map[string][]byte{}},
			Send:   func(to []types.Address, frame []byte) { w.send(self, to, frame) },
			Forged: func(a types.Address) { w.forged = append(w.forged, a) },
			Now:    func() time.Time { return w.now }}))
		w.tips[i] = height + 1
		w.nodes[i].NoteVote(w.checkpoint.Cert.Vote(), chain.Sign(w.checkpoint.Cert.Vote(), types.NewBitmap(i)))
	}
	return w
}

func (w *network) send(from types.Address, to []types.Address, frame []byte) {
	m, err := types.DecodeMessage(frame[1:])
	for _, a := range to {
		if i, _ := w.table.Index(a); err == nil && !w.lost(from, a, m) {
			err = w.nodes[i].Receive(from, frame)
		}
	}
	if err != nil {
		w.t.Fatal(err)
	}
}

// run steps all nodes for the given multiple of the collectors' wait.
func (w *network) run(waits int) {
	for range 4*waits + 2 {
		for _, node := range w.nodes {
			if err := node.Step(); err != nil {
				w.t.Fatal(err)
			}
		}
		w.now = w.now.Add(wait / 4)
	}
}

// wantSigners checks that every node serves valid certificates that together have the given number of signers.
func (w *network) wantSigners(want, certificates int) {
	w.t.Helper()
	for i, node := range w.nodes {
		list, err := node.Checkpoints(height + 100)
		var all types.Bitmap
		for _, c := range list {
			all = all.Or(c.Cert.Signers)
			if i == 0 {
				err = errors.Join(err, verify.Finality(w.chain.Domain, w.table, c))
			}
		}
		if err != nil || all.Count() != want || len(list) != certificates {
			w.t.Fatalf("node %d has %d certificates with %d signers, want %d with %d: %v", i, len(list), all.Count(),
				certificates, want, err)
		}
	}
}

// late returns the operators that consensus left out and that are not collectors.
func (w *network) late() (out []types.OperatorIndex) {
	for i := types.OperatorIndex(9); i < operators; i++ {
		if !slices.Contains(collectorsOf(w.table, height), w.table.Operator(i)) {
			out = append(out, i)
		}
	}
	if len(out) < 2 {
		w.t.Fatal("the test needs two late operators that are not collectors")
	}
	return out
}

func TestCollectorAddsVotesThatArriveAfterItsFirstResult(t *testing.T) {
	w := newNetwork(t, types.ProtocolLatest)
	slow := w.late()[0]
	w.tips[slow] = height - 1
	w.run(1)
	if list, err := w.nodes[0].Checkpoints(height); err != nil || len(list) != 1 ||
		list[0].Cert.Signers.Count() != operators-1 {
		t.Fatalf("want one certificate without the slow operator, got %v, %v", list, err)
	}
	w.tips[slow] = height + 1
	w.run(2)
	w.wantSigners(operators, 1)
	for _, top := range []types.Height{height - 1, height + 128, height + 32*retainedHeights} {
		if list, err := w.nodes[0].Checkpoints(top); err != nil || len(list) != 0 {
			t.Errorf("%d certificates up to height %d, %v", len(list), top, err)
		}
	}
}

// Every collector leaves out one of two operators. Each of them is still in a certificate that all nodes serve.
func TestCollectorsCannotLeaveAnOperatorOutUnlessAllDo(t *testing.T) {
	w := newNetwork(t, types.ProtocolLatest)
	late, first := w.late(), collectorsOf(w.table, height)[0]
	w.lost = func(_, to types.Address, m types.Message) bool {
		v, ok := m.(*types.VoteMsg)
		return ok && (v.Signer == late[0] && to != first || v.Signer == late[1] && to == first)
	}
	w.run(1)
	w.wantSigners(operators, 2)
}

func TestCollectorRejectsForgedVotesAndCertificates(t *testing.T) {
	w := newNetwork(t, types.ProtocolLatest)
	late, drawn, vote := w.late(), collectorsOf(w.table, height), w.checkpoint.Cert.Vote()
	liar, wrong := w.table.Operator(late[0]), w.checkpoint.Cert.Sig
	w.nodes[late[0]].ownVotes[0].Sig = wrong
	// A vote in the name of another operator must not displace that operator's vote.
	w.send(liar, drawn, encodeFrame(&types.VoteMsg{Signed: types.Signed[types.Vote]{Body: vote, Signer: late[1],
		Sig: wrong}}))
	forged := w.checkpoint.Cert
	forged.Signers = w.chain.Everybody()
	w.send(drawn[0], []types.Address{liar}, encodeFrame(&types.QCMsg{QC: forged}))
	w.run(1)
	w.wantSigners(operators-1, 1)
	for _, a := range w.forged {
		if a != liar && a != drawn[0] {
			t.Errorf("the honest operator %s was reported", a)
		}
	}
	if !slices.Contains(w.forged, liar) || !slices.Contains(w.forged, drawn[0]) {
		t.Errorf("reported %v, want both forgers", w.forged)
	}
}

func TestCollectorBlamesNobodyAfterTheEpochIsForgotten(t *testing.T) {
	w := newNetwork(t, types.ProtocolLatest)
	w.run(0)
	for _, node := range w.nodes {
		node.cfg.Verifier = verify.New(verify.Config{Domain: w.chain.Domain, Committees: verify.FixedCommittees{},
			Crypto: verify.BLS{}, Params: types.DefaultParams()})
	}
	if w.run(1); len(w.forged) > 0 {
		t.Errorf("the honest operators %v were reported", w.forged)
	}
}

// Releases before protocol 3 would disconnect a peer that sends these frames.
func TestCollectorSendsNothingBeforeProtocol3(t *testing.T) {
	w := newNetwork(t, types.ProtocolSuspension)
	w.lost = func(_, _ types.Address, _ types.Message) bool {
		t.Error("a frame was sent")
		return true
	}
	w.run(1)
	w.wantSigners(0, 0)
}

func TestReceiveRejectsOtherFramesAndBoundsItsQueue(t *testing.T) {
	w := newNetwork(t, types.ProtocolLatest)
	node, from := w.nodes[0], w.table.Operator(1)
	for _, frame := range [][]byte{nil, {frameTag}, encodeFrame(&types.VoteRequestMsg{})} {
		if err := node.Receive(from, frame); err == nil {
			t.Errorf("accepted the frame %x", frame)
		}
	}
	for view := range types.View(100) {
		w.send(from, []types.Address{w.table.Operator(0)}, encodeFrame(&types.VoteMsg{
			Signed: types.Signed[types.Vote]{Body: types.Vote{Slot: types.Slot{View: 1000 + view}}}}))
	}
	if n := len(node.pending[from]); n != maxPending {
		t.Errorf("%d messages are queued", n)
	}
}
