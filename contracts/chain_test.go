package contracts_test

import (
	"crypto/sha256"
	"fmt"
	"testing"

	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
)

// chain builds valid sequencer blocks, and certificates with chosen signers.
type chain struct {
	w      *fixture
	table  *committee.Committee               // The stake table of epochs 0 and 1.
	later  map[avs.Epoch]*committee.Committee // The stake tables of later epochs.
	signer map[avs.Address]*bls.SecretKey
	blocks []avs.Words // Indexed by height.
	tree   avs.Tree
	leaves []avs.Hash
}

func newChain(w *fixture, table *committee.Committee, started *bindings.LightClientStarted,
	operators []operator) *chain {
	w.t.Helper()
	c := &chain{w: w, table: table, later: map[avs.Epoch]*committee.Committee{},
		signer: map[avs.Address]*bls.SecretKey{}}
	for _, op := range operators {
		c.signer[avs.Address(op.From)] = op.key
	}
	genesis := avs.Genesis(avs.GenesisParams{
		L1: avs.L1Ref{Number: started.L1Number, Hash: started.L1Hash}, TimestampMs: started.TimestampMs,
		Table:        table.Commitment(),
		Seed:         avs.GenesisSeed(started.L1Hash, table.Commitment()),
		EmptyPayload: sha256.Sum256([]byte("espresso/tiramisu/empty/v1")),
	})
	if genesis.Hash() != started.Genesis {
		w.t.Fatalf("genesis on chain %x, in Go %s", started.Genesis, genesis.Hash())
	}
	c.add(genesis.Words)
	return c
}

// fork returns an independent copy of the chain.
func (c *chain) fork() *chain {
	twin := *c
	twin.blocks = append([]avs.Words{}, c.blocks...)
	twin.leaves = append([]avs.Hash{}, c.leaves...)
	return &twin
}

// of returns the stake table of an epoch.
func (c *chain) of(epoch avs.Epoch) *committee.Committee {
	if epoch <= 1 {
		return c.table.WithEpoch(epoch, c.table.Seed())
	}
	return c.later[epoch]
}

func (c *chain) add(w avs.Words) *avs.Words {
	c.blocks = append(c.blocks, w)
	hash := w.Hash()
	c.w.built[hash], c.w.trees[c.tree.Root()] = w, c.leaves
	c.leaves, c.tree = append(c.leaves, hash), c.tree.Append(hash)
	return &c.blocks[len(c.blocks)-1]
}

// next appends a block in the next view, starting a new epoch if necessary. A block that fixes a future stake table (an
// epoch root) takes that table from c.later.
func (c *chain) next() *avs.Words { return c.nextAt(1) }

// nextAt is like next, but advances by this many views.
func (c *chain) nextAt(views avs.View) *avs.Words {
	last := &c.blocks[len(c.blocks)-1]
	height, slot, justify := last.Height+1, last.Slot, last.Slot
	slot.View += views
	epoch := params.EpochOf(height)
	if epoch != slot.Epoch {
		slot, justify = avs.Slot{Epoch: epoch, View: views}, avs.Slot{Epoch: epoch} // A new epoch restarts the views.
	}
	b := avs.Words{
		Slot: slot, Height: height, Parent: last.Hash(), Justify: justify,
		Header: avs.Header{Payload: avs.Keccak([]byte{byte(height), byte(slot.View)}), PayloadSize: 1000,
			DACert: avs.Keccak([]byte("da")), L1: last.Header.L1,
			TimestampMs: last.Header.TimestampMs + 1000, TreeRoot: c.tree.Root(), Proposer: c.of(epoch).Leader(slot)},
	}
	if height == params.Root(epoch) {
		b.Header.L1 = c.w.l1Ref(1)
		if table := c.later[epoch+2]; table != nil {
			b.Header.NextTable, b.Header.CoinSeed = table.Commitment(), avs.CoinSeed(c.of(epoch).Seed(), epoch+2)
		}
	}
	return c.add(b)
}

// nextWith is like next, but changes the block before it appends it.
func (c *chain) nextWith(change func(*avs.Words)) *avs.Words {
	b := *c.fork().next()
	change(&b)
	return c.add(b)
}

// to extends the chain up to a height, and returns the block at that height.
func (c *chain) to(height avs.Height) *avs.Words {
	for c.blocks[len(c.blocks)-1].Height < height {
		c.next()
	}
	return &c.blocks[height]
}

// certify returns a QC for a block, signed by all operators except the absent ones.
func (c *chain) certify(w *avs.Words, absent ...avs.OperatorIndex) avs.QC {
	c.w.t.Helper()
	vote := avs.Vote{Slot: w.Slot, Block: w.Hash(), Justify: w.Justify.Rank()}
	signers, sig := c.sign(c.of(w.Slot.Epoch), vote, absent...)
	return avs.QC{Slot: w.Slot, Block: vote.Block, Justify: vote.Justify, Signers: signers, Sig: sig}
}

func (c *chain) sign(table *committee.Committee, s avs.Statement,
	absent ...avs.OperatorIndex) (signers avs.Bitmap, sig avs.Signature) {
	c.w.t.Helper()
	out := avs.NewBitmap(absent...)
	digest := c.w.domain.Digest(s)
	var sigs []avs.Signature
	for i := range avs.OperatorIndex(table.N()) {
		if !out.Has(i) {
			signers, sigs = signers.With(i), append(sigs, c.signer[table.Member(i).Operator].Sign(digest))
		}
	}
	sig, err := bls.Aggregate(sigs)
	must(c.w.t, err)
	return signers, sig
}

// commit extends the chain by one block, and prepares the light client call that proves the block before it final.
func (c *chain) commit(absent ...avs.OperatorIndex) calldata.CheckpointCall {
	c.w.t.Helper()
	child := c.next()
	return c.prepare(child, &c.blocks[len(c.blocks)-2], absent...)
}

// at prepares the light client call that proves the block at a height final.
func (c *chain) at(height avs.Height, absent ...avs.OperatorIndex) calldata.CheckpointCall {
	c.w.t.Helper()
	c.to(height + 1)
	return c.prepare(&c.blocks[height+1], &c.blocks[height], absent...)
}

func (c *chain) prepare(child, parent *avs.Words, absent ...avs.OperatorIndex) calldata.CheckpointCall {
	c.w.t.Helper()
	call, err := calldata.Checkpoint(c.w.domain, c.of(child.Slot.Epoch), c.final(child, parent, absent...))
	must(c.w.t, err)
	return call
}

func (c *chain) final(child, parent *avs.Words, absent ...avs.OperatorIndex) *avs.Checkpoint {
	return &avs.Checkpoint{Child: *child, Parent: *parent, Cert: c.certify(child, absent...)}
}

func (w *fixture) post(call calldata.CheckpointCall) (*types.Transaction, error) {
	if w.strict {
		return w.postAll(call.Commit())
	}
	return w.light.Checkpoint(w.owner, call.Child, call.Parent, call.Certificate)
}

func (w *fixture) postAll(list ...bindings.LightClientCommit) (*types.Transaction, error) {
	if w.strict {
		return w.extend(w.withProofs(list...))
	}
	return w.light.Checkpoints(w.owner, list)
}

// startedChain starts the light client with operators that have these stakes.
func startedChain(t testing.TB, stakes ...int64) (*fixture, *chain) {
	t.Helper()
	return startedChainOf(t, options(1, 0, delay), stakes...)
}

// plainChain is like startedChain, with the light client that needs no consistency proofs. It is for tests of the calls
// that the strict light client rejects.
func plainChain(t testing.TB, stakes ...int64) (*fixture, *chain) {
	t.Helper()
	o := options(1, 0, delay)
	o.PlainCheckpoints = true
	return startedChainOf(t, o, stakes...)
}

// startedChainOf is like startedChain with other options. The operators register once for all tests.
func startedChainOf(t testing.TB, o chaintest.Options, stakes ...int64) (*fixture, *chain) {
	t.Helper()
	w := fixtureOn(t, chaintest.Prepared(t, fmt.Sprintf("%#v %v", o, stakes), func() *chaintest.Network {
		n := chaintest.Deploy(t, o)
		fixtureOn(t, n, o).run(stakes...)
		return n
	}), o)
	var operators []operator
	for i := range stakes {
		operators = append(operators, operator{signer(t, w.l1, i+1), secret(t, i+1)})
	}
	started := w.startedEvent()
	return w, newChain(w, w.tableFromEvents(started.SnapshotId, started.Seed), started, operators)
}

// run registers operators with these stakes and starts the light client.
func (w *fixture) run(stakes ...int64) *chain {
	w.t.Helper()
	var operators []operator
	for i, tokens := range stakes {
		operators = append(operators, w.enroll(i+1, tokens))
	}
	table, started := w.start(operators)
	return newChain(w, table, started, operators)
}

// operators returns the operators of the first stake table.
func (c *chain) operators() (all []operator) {
	for i := range avs.OperatorIndex(c.table.N()) {
		all = append(all, c.operator(i))
	}
	return all
}

// operator returns the operator in row i of the first stake table.
func (c *chain) operator(i avs.OperatorIndex) operator {
	m := c.table.Member(i)
	for k := range 64 {
		s := signer(c.w.t, c.w.l1, k)
		if avs.Address(s.From) == m.Operator {
			return operator{s, c.signer[m.Operator]}
		}
	}
	c.w.t.Fatalf("no account for operator %s", m.Operator)
	return operator{}
}
