package contracts_test

import (
	"testing"

	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	avs "github.com/espresso-avs/espresso/core/types"
)

// extension holds the arguments of LightClient.extend.
type extension struct {
	list     []bindings.LightClientCommit
	previous bindings.BlockWords
	paths    [][][32]byte
}

// extension prepares the checkpoints of these heights, for a light client whose latest block is at the height from.
func (c *chain) extension(from avs.Height, heights ...avs.Height) extension {
	e := extension{previous: calldata.Words(c.to(from))}
	for _, height := range heights {
		e.list = append(e.list, c.at(height).Commit())
		e.paths, from = append(e.paths, c.path(from, height)), height
	}
	return e
}

// withProofs adds the consistency proofs for the light client's latest block. A path is empty if the new block's tree
// is unknown or too small.
func (w *fixture) withProofs(list ...bindings.LightClientCommit) extension {
	w.t.Helper()
	final, err := w.light.Finalized(w.call())
	must(w.t, err)
	previous, height := w.built[final.BlockHash], final.Height
	e := extension{list: list, previous: calldata.Words(&previous)}
	for _, commit := range list {
		var path [][32]byte
		if leaves := w.trees[commit.Parent.TreeRoot]; height < uint64(len(leaves)) {
			path = calldata.Below(0, &previous, avs.TreeProof(leaves, height)).Path
		}
		e.paths, height = append(e.paths, path), commit.Parent.Height
	}
	return e
}

// attach gives a made-up block a tree that contains the light client's latest block, if the light client requires that.
func (w *fixture) attach(b *avs.Words) {
	w.t.Helper()
	if !w.strict {
		return
	}
	final, err := w.light.Finalized(w.call())
	must(w.t, err)
	leaves, tree := make([]avs.Hash, b.Height), avs.EmptyTree()
	copy(leaves, w.trees[w.built[final.BlockHash].Header.TreeRoot])
	leaves[final.Height] = final.BlockHash
	for _, leaf := range leaves {
		tree = tree.Append(leaf)
	}
	b.Header.TreeRoot = tree.Root()
	w.built[b.Hash()], w.trees[tree.Root()] = *b, leaves
}

// path returns the Merkle path of the block at one height in the tree of the block at another.
func (c *chain) path(of, in avs.Height) [][32]byte {
	return calldata.Below(0, c.to(in), avs.TreeProof(c.leaves[:in], uint64(of))).Path
}

func (w *fixture) extend(e extension) (*types.Transaction, error) {
	return w.light.Extend(w.owner, e.list, e.previous, e.paths)
}

// rewritten returns a copy of the chain whose next blocks have a different block at one height of their trees.
func (c *chain) rewritten(height avs.Height) *chain {
	twin := c.fork()
	twin.leaves[height], twin.tree = avs.Hash{1}, avs.EmptyTree()
	for _, leaf := range twin.leaves {
		twin.tree = twin.tree.Append(leaf)
	}
	return twin
}

func strictChain(t testing.TB) (*fixture, *chain) {
	t.Helper()
	return startedChain(t, 100, 100, 100, 100)
}

func strictRemoteChain(t testing.TB) (*fixture, *chain) {
	t.Helper()
	w, c := startedChain(t, 100, 100, 100, 100)
	p, err := w.light.Parameters(w.call())
	must(t, err)
	domain, err := w.light.DOMAIN(w.call())
	must(t, err)
	table := bindings.RemoteLightClientTable{Commitment: c.table.Commitment(), ReadAt: w.latest().Time}
	w.lightClientAt = w.deployCode(bindings.StrictRemoteLightClientMetaData, "", domain, p, uint64(delay),
		uint64(1<<30), w.owner.From, bindings.RemoteLightClientAnchor{BlockHash: c.leaves[0],
			Tables: []bindings.RemoteLightClientTable{table, table}})
	w.light, err = bindings.NewLightClient(w.lightClientAt, w.client)
	must(t, err)
	return w, c
}

// A quorum can certify a second branch in unused views, without committing an offense.
func TestStrictLightClientRejectsConflictingCheckpoint(t *testing.T) {
	for name, start := range map[string]func(testing.TB) (*fixture, *chain){
		"Ethereum": strictChain, "second chain": strictRemoteChain,
	} {
		t.Run(name, func(t *testing.T) {
			w, a := start(t)
			a.to(2)
			b := a.fork()
			b.nextAt(100)
			tx, err := w.extend(a.extension(0, 1, 2, 5))
			w.sent("first branch", tx, err)
			bare := b.at(7)
			tx, err = w.post(bare)
			w.wantRevert("NotAnExtension", tx, err)
			tx, err = w.light.Checkpoint(w.owner, bare.Child, bare.Parent, bare.Certificate)
			w.wantRevert("ConsistencyProofRequired", tx, err)
			tx, err = w.light.Checkpoints(w.owner, []bindings.LightClientCommit{bare.Commit()})
			w.wantRevert("ConsistencyProofRequired", tx, err)
			for _, from := range []avs.Height{2, 5} {
				tx, err = w.extend(b.extension(from, 7))
				w.wantRevert("WrongPreviousBlock", tx, err)
			}
			for height := range avs.Height(6) { // Below height 5, the tree still has the previous block.
				tx, err = w.extend(a.rewritten(height).extension(5, 9))
				w.wantRevert("NotAnExtension", tx, err)
			}
			// Both checkpoints extend block 5, but the second does not extend the first.
			batch, second := a.extension(5, 7), a.rewritten(6).extension(7, 10)
			batch.list, batch.paths = append(batch.list, second.list...), append(batch.paths, second.paths...)
			tx, err = w.extend(batch)
			w.wantRevert("NotAnExtension", tx, err)
			tx, err = w.extend(a.extension(5, 7, 8, params.Root(0), 15, 17))
			w.sent("first branch again", tx, err)
		})
	}
}

func TestStrictLightClientRejectsConflictingResume(t *testing.T) {
	w, c := strictChain(t)
	tx, err := w.extend(c.extension(0, 3))
	w.sent("checkpoint", tx, err)
	other := c.rewritten(1)
	c.later[2] = c.table
	must(t, w.l1.Mine(delay/2+1))
	snapshot := w.snapshot(c.operators()...)
	resume := func(signed, shown *chain, height avs.Height) (*types.Transaction, error) {
		r := signed.resumption(height, c.table, c.table)
		signers, sig := c.sign(snapshot, r)
		call, err := calldata.Resume(w.domain, snapshot, r, signers, sig)
		must(t, err)
		return w.light.ResumeFrom(w.owner, call.Resumption, call.Certificate, calldata.Words(&c.blocks[3]),
			calldata.Words(shown.to(height)), shown.path(3, height))
	}
	w.strict = false // Leave out the proof.
	tx, err = c.resume(snapshot, other.resumption(33, c.table, c.table))
	w.wantRevert("ConsistencyProofRequired", tx, err)
	for _, shown := range []*chain{other, c} {
		tx, err = resume(other, shown, 33)
		w.wantRevert("NotAnExtension", tx, err)
	}
	tx, err = resume(c, c, 33)
	w.sent("resume", tx, err)
	tx, err = w.extend(c.extension(33, 35))
	w.sent("checkpoint after the resume", tx, err)
}
