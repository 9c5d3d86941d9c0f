// Package apitest provides an in-memory chain, and a Node that serves it, for tests of the API and its clients. Blocks,
// committees, BLS signatures, encodings and proofs are real, but no consensus protocol runs.
package apitest

import (
	"crypto/sha256"
	"encoding/binary"
	"io"
	"iter"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// Chain is a list of blocks with their payloads and certificates. The last block is certified but not final. Its
// certificate finalizes the previous block.
type Chain struct {
	Domain    types.Domain
	Committee *committee.Committee // the committee of the last block's epoch
	Params    *savoiardi.Params    // the erasure code for Committee
	Epochs    types.Params         // if EpochBlocks is 0, epoch 0 never ends
	Tables    map[types.Epoch]*committee.Committee
	Blocks    []*types.Block
	Payloads  [][]byte
	// the Merkle roots of each payload's erasure-coded shards, by height
	Roots [][]types.Hash
	Certs []types.QC                             // Certs[h] certifies Blocks[h]
	Sound map[types.Hash]*types.AvailabilityCert // certificates of correct encoding, signed even for bad payloads
	Bad   map[types.Hash][]byte                  // bad-encoding proofs, by commitment
	Keys  []*bls.SecretKey
	Amend func(*types.Block) // when set, changes each block before it is certified
	// Fallback puts the next blocks into the elected lanes of fallback eras, so that they have no steady commit.
	Fallback bool

	t          testing.TB
	genesis    *committee.Committee
	encoder    *savoiardi.Encoder
	tree       types.Tree
	era        types.Era
	view       types.View
	dealings   map[types.Hash][]byte
	extraDelay uint64 // additional milliseconds before the next block
}

// NewChain starts a chain with operators of these weights. The same seed gives the same keys.
func NewChain(t testing.TB, seed uint64, weights ...types.Weight) *Chain {
	t.Helper()
	var key [32]byte
	binary.BigEndian.PutUint64(key[:], seed)
	var random io.Reader = rand.NewChaCha8(key)
	var keys []*bls.SecretKey
	var members []committee.Member
	for i, w := range weights {
		sk, err := bls.NewSecretKey(random)
		if err != nil {
			t.Fatal(err)
		}
		keys = append(keys, sk)
		address := types.Address{1 + byte(i>>8), byte(i)}
		members = append(members, committee.Member{Operator: address, Key: sk.Public(), Weight: w})
	}
	table, err := committee.New(0, types.Hash{}, members)
	if err != nil {
		t.Fatal(err)
	}
	table = table.WithTerms(committee.Terms{Expires: table.Expires(), Protocol: types.ProtocolLatest})
	return Start(t, types.Domain{ChainID: 31337, AVS: types.Address{0xe5}}, table, keys)
}

// Start starts a chain with the given genesis table and its members' keys. The table can be one from L1.
func Start(t testing.TB, domain types.Domain, table *committee.Committee, keys []*bls.SecretKey) *Chain {
	t.Helper()
	c := &Chain{Domain: domain, Keys: keys, Sound: map[types.Hash]*types.AvailabilityCert{},
		Bad: map[types.Hash][]byte{}, t: t, tree: types.EmptyTree()}
	genesis := types.Genesis(types.GenesisParams{L1: types.L1Ref{Number: 7, Hash: types.Hash{7}},
		TimestampMs: 1_700_000_000_000, Table: table.Commitment(),
		Seed: types.GenesisSeed(types.Hash{7}, table.Commitment()), EmptyPayload: savoiardi.EmptyCommitment})
	c.genesis, c.Tables = table.WithEpoch(0, genesis.Header.CoinSeed), map[types.Epoch]*committee.Committee{}
	c.openEpoch(0)
	c.Blocks, c.Payloads, c.Roots = []*types.Block{genesis}, [][]byte{nil}, [][]types.Hash{nil}
	c.Certs = []types.QC{types.HandOverQC(0, genesis.Hash())}
	c.tree = c.tree.Append(genesis.Hash())
	return c
}

// Table returns the stake table of an epoch, which is the genesis table unless Tables has an entry for it.
func (c *Chain) Table(e types.Epoch) *committee.Committee {
	if t := c.Tables[e]; t != nil {
		return t.WithEpoch(e, t.Seed())
	}
	return c.genesis.WithEpoch(e, c.genesis.Seed())
}

// openEpoch begins an epoch.
func (c *Chain) openEpoch(e types.Epoch) {
	c.t.Helper()
	var err error
	c.Committee = c.Table(e)
	c.Params, err = savoiardi.NewParams(c.Committee.Weights())
	c.must(err)
	c.encoder, err = savoiardi.NewEncoder(c.Params)
	c.must(err)
	c.era, c.view = 0, 0
}

// nextEpoch begins the next epoch if the newest block was the last one of its epoch.
func (c *Chain) nextEpoch() {
	c.t.Helper()
	last := c.Blocks[len(c.Blocks)-1]
	if n := c.Epochs.EpochBlocks; n > 0 && last.Height > 0 && uint64(last.Height)%n == 0 &&
		c.Committee.Epoch() == last.Slot.Epoch {
		c.openEpoch(last.Slot.Epoch + 1)
	}
}

func (c *Chain) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// Wait adds d to the timestamp of the next block.
func (c *Chain) Wait(d time.Duration) { c.extraDelay += uint64(d.Milliseconds()) }

// SkipView leaves the next view without a block. The block before the gap then has no finality proof of its own,
// because that requires a child in the very next view.
func (c *Chain) SkipView() { c.view++ }

func (c *Chain) nextSlot() types.Slot {
	if c.Fallback == c.era.Steady() {
		c.era, c.view = c.era+1, 0
	} else if c.Fallback && c.view >= 2 {
		c.era, c.view = c.era+2, 0
	}
	c.view++
	return types.Slot{Epoch: c.Committee.Epoch(), Era: c.era, View: c.view, Lane: types.Lane(c.era % 2)}
}

// Append adds a block with these transactions and its certificate.
func (c *Chain) Append(txs ...payload.Transaction) *types.Block {
	c.t.Helper()
	raw, table, err := payload.Build(txs, savoiardi.MaxPayload)
	c.must(err)
	return c.AppendRaw(raw, table)
}

// AppendRaw adds a block with these bytes as its payload.
func (c *Chain) AppendRaw(raw []byte, table []types.Namespace) *types.Block {
	c.t.Helper()
	c.nextEpoch()
	claim, roots := savoiardi.Claim{Commitment: savoiardi.EmptyCommitment}, []types.Hash(nil)
	if len(raw) > 0 {
		var err error
		claim, err = c.encoder.Encode(raw, payload.HashTable(table), c.Params.KeepNone())
		c.must(err)
		roots = append(roots, c.encoder.ShardRoots()...)
	}
	return c.AppendCommitment(claim.Commitment, raw, roots, table)
}

// AppendCommitment adds a certified block with the given commitment, which does not have to match the payload.
func (c *Chain) AppendCommitment(commitment types.Hash, raw []byte, roots []types.Hash,
	table []types.Namespace) *types.Block {
	c.t.Helper()
	c.nextEpoch()
	last := len(c.Blocks) - 1
	parent, cert := c.Blocks[last], c.Certs[last]
	epoch := c.Committee.Epoch()
	if epoch != parent.Slot.Epoch {
		cert = types.HandOverQC(epoch, parent.Hash())
	}
	w := types.Words{Slot: c.nextSlot(), Height: parent.Height + 1, Parent: parent.Hash(), Justify: cert.Slot}
	w.Header = types.Header{Payload: commitment, PayloadSize: uint64(len(raw)), L1: parent.Header.L1,
		TimestampMs: parent.Header.TimestampMs + 250 + c.extraDelay,
		TreeRoot:    c.tree.Root(), Proposer: c.Committee.Leader(w.Slot)}
	if c.Epochs.EpochBlocks > 0 && w.Height == c.Epochs.Root(epoch) {
		w.Header.NextTable = c.Table(epoch + 2).Commitment()
		if w.Header.NextTable == c.Table(epoch+1).Commitment() {
			w.Header.NextTable = types.Hash{} // zero means that the table is unchanged
		}
	}
	c.extraDelay = 0
	b := &types.Block{Words: w, Cert: cert, Namespaces: table}
	if c.Amend != nil {
		c.Amend(b)
	}
	c.Blocks = append(c.Blocks, b)
	c.Payloads, c.Roots = append(c.Payloads, raw), append(c.Roots, roots)
	c.Certs = append(c.Certs, c.Certify(&b.Words, c.Everybody()))
	c.tree = c.tree.Append(b.Hash())
	if commitment != savoiardi.EmptyCommitment {
		c.Sound[commitment] = c.Soundness(commitment, c.Everybody())
	}
	return b
}

// AppendGarbled adds a block whose payload is encoded incorrectly, with nonzero padding, and records the bad-encoding
// proof. The payload counts as empty.
func (c *Chain) AppendGarbled(txs ...payload.Transaction) *types.Block {
	c.t.Helper()
	c.nextEpoch()
	raw, table, err := payload.Build(txs, savoiardi.MaxPayload)
	c.must(err)
	claim := savoiardi.Claim{Size: uint64(len(raw)), Table: payload.HashTable(table)}
	_, err = c.encoder.Encode(append(raw[:len(raw):len(raw)], 1), claim.Table, c.Params.KeepAll())
	c.must(err)
	roots := c.encoder.ShardRoots()
	root, err := savoiardi.ShardTreeRoot(c.Params.Code, roots)
	c.must(err)
	claim.Commitment = savoiardi.Commit(c.Params.Code, claim.Size, claim.Table, root)
	var shares [][]byte
	for i := range c.Committee.N() {
		share, err := c.encoder.AppendShare(nil, types.OperatorIndex(i))
		c.must(err)
		shares = append(shares, share)
	}
	c.Bad[claim.Commitment], err = c.Params.ProveBadEncoding(c.encoder, claim, shares)
	c.must(err)
	b := c.AppendCommitment(claim.Commitment, raw, roots, table)
	delete(c.Sound, claim.Commitment)
	c.Payloads[b.Height] = nil
	return b
}

// Everybody returns a bitmap of all committee members.
func (c *Chain) Everybody() types.Bitmap {
	var b types.Bitmap
	for i := range c.Committee.N() {
		b = b.With(types.OperatorIndex(i))
	}
	return b
}

// Certify returns a quorum certificate for a block by the given signers.
func (c *Chain) Certify(w *types.Words, signers types.Bitmap) types.QC {
	c.t.Helper()
	v := types.Vote{Slot: w.Slot, Block: w.Hash(), Justify: w.Justify.Rank()}
	return types.QC{Slot: v.Slot, Block: v.Block, Justify: v.Justify, Signers: signers, Sig: c.Sign(v, signers)}
}

// Sign returns the signers' aggregate signature for a statement.
func (c *Chain) Sign(s types.Statement, signers types.Bitmap) types.Signature {
	c.t.Helper()
	var sigs []types.Signature
	for i := range signers.All() {
		member := c.Committee.Member(i)
		key, _ := c.genesis.Index(member.Operator) // operators never rotate keys in these tests
		sigs = append(sigs, c.Keys[key].Sign(c.Domain.Digest(s)))
	}
	sig, err := bls.Aggregate(sigs)
	c.must(err)
	return sig
}

// Soundness returns a certificate in which the given signers state that a payload is correctly encoded.
func (c *Chain) Soundness(commitment types.Hash, signers types.Bitmap) *types.AvailabilityCert {
	c.t.Helper()
	a := types.Availability{Epoch: c.Committee.Epoch(), Payload: commitment}
	return &types.AvailabilityCert{Epoch: a.Epoch, Payload: commitment, Signers: signers, Sig: c.Sign(a, signers)}
}

// transactions returns a block's transactions. An incorrectly encoded payload has none.
func (c *Chain) transactions(h types.Height) iter.Seq[payload.Transaction] {
	if len(c.Payloads[h]) == 0 {
		return payload.All(nil, nil)
	}
	return payload.All(c.Payloads[h], c.Blocks[h].Namespaces)
}

// Tip returns the height of the last final block. A block is final once it and its child are certified in consecutive
// views (rule R6 in docs/internals/protocol.md).
func (c *Chain) Tip() types.Height {
	for h := len(c.Blocks) - 2; h >= 0; h-- {
		if c.consecutive(h) {
			return types.Height(h)
		}
	}
	return 0
}

func (c *Chain) consecutive(h int) bool {
	if h+1 >= len(c.Blocks) {
		return false
	}
	a, b := c.Blocks[h].Slot, c.Blocks[h+1].Slot
	return a.Epoch == b.Epoch && a.Era == b.Era && b.View == a.View+1
}

// Checkpoint returns the finality proof for the block at h, or false if it has none of its own, as when its child is
// not from the next view.
func (c *Chain) Checkpoint(h types.Height) (*types.Checkpoint, bool) {
	if !c.consecutive(int(h)) || !c.Blocks[h].Slot.Era.Steady() {
		return nil, false
	}
	return &types.Checkpoint{Child: c.Blocks[h+1].Words, Parent: c.Blocks[h].Words, Cert: c.Certs[h+1]}, true
}

// Bytes returns n pseudo-random bytes that depend only on seed.
func Bytes(seed string, n int) []byte {
	r := rand.NewChaCha8(sha256.Sum256([]byte(seed)))
	b := make([]byte, n)
	for i := range b {
		b[i] = byte(r.Uint64())
	}
	return b
}
