package types_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"flag"
	"os"
	"testing"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

var update = flag.Bool("update", false, "write contracts/testdata/vectors.json instead of comparing with it")

const vectorsFile = "../../contracts/testdata/vectors.json"

// vectors holds the values that Go and Solidity must compute identically. Numbers are encoded as 32-byte words, so that
// both sides parse them the same way.
type vectors struct {
	Domain      domainVector      `json:"domain"`
	Statements  []statementVector `json:"statements"`
	Blocks      []blockVector     `json:"blocks"`
	Genesis     genesisVector     `json:"genesis"`
	Tables      []tableVector     `json:"tables"`
	MultiProofs []multiVector     `json:"multiproofs"`
	Tree        []treeVector      `json:"tree"`
	Points      []pointVector     `json:"hash_to_curve"`
	Signatures  []signedVector    `json:"signatures"`
}

type domainVector struct {
	ChainID   types.Hash    `json:"chain_id"`
	AVS       types.Address `json:"avs"`
	Separator types.Hash    `json:"separator"`
}

type statementVector struct {
	Kind       string       `json:"kind"`
	Words      []types.Hash `json:"words"` // the fields in order, nested structs flattened
	StructHash types.Hash   `json:"struct_hash"`
	Digest     types.Hash   `json:"digest"`
}

type blockVector struct {
	Words []types.Hash `json:"words"`
	Hash  types.Hash   `json:"hash"`
}

type genesisVector struct {
	L1Number     types.Hash `json:"l1_number"`
	L1Hash       types.Hash `json:"l1_hash"`
	TimestampMs  types.Hash `json:"timestamp_ms"`
	Table        types.Hash `json:"table"`
	Seed         types.Hash `json:"seed"`
	EmptyPayload types.Hash `json:"empty_payload"`
	Hash         types.Hash `json:"hash"`
}

type tableVector struct {
	Operators  []types.Address `json:"operators"`
	Weights    []types.Hash    `json:"weights"`
	KeysX      []types.Hash    `json:"keys_x"`
	KeysY      []types.Hash    `json:"keys_y"`
	Root       types.Hash      `json:"root"`
	Total      types.Hash      `json:"total"`
	KeyX       types.Hash      `json:"key_x"`
	KeyY       types.Hash      `json:"key_y"`
	Commitment types.Hash      `json:"commitment"`
}

// multiVector is a Merkle multiproof for rows of the last stake table.
type multiVector struct {
	Indexes []types.Hash `json:"indexes"`
	Proof   []types.Hash `json:"proof"`
}

type treeVector struct {
	Root  types.Hash   `json:"root"`
	Size  types.Hash   `json:"size"`
	Index types.Hash   `json:"index"`
	Leaf  types.Hash   `json:"leaf"`
	Path  []types.Hash `json:"path"`
}

type pointVector struct {
	Digest types.Hash `json:"digest"`
	X      types.Hash `json:"x"`
	Y      types.Hash `json:"y"`
}

type signedVector struct {
	Secret types.Hash   `json:"secret"`
	Digest types.Hash   `json:"digest"`
	Sigma  []types.Hash `json:"sigma"`
	G1     []types.Hash `json:"g1"`
	G2     []types.Hash `json:"g2"`
}

// TestVectors pins every digest and hash that a contract recomputes. The Foundry tests read the same file.
func TestVectors(t *testing.T) {
	made, err := json.MarshalIndent(makeVectors(t), "", " ")
	if err != nil {
		t.Fatal(err)
	}
	made = append(made, '\n')
	if *update {
		if err := os.WriteFile(vectorsFile, made, 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	committed, err := os.ReadFile(vectorsFile)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(made, committed) {
		t.Fatal("vectors.json differs from what this code computes: a digest, a hash or an encoding changed, and the " +
			"contracts would not follow")
	}
}

func makeVectors(t *testing.T) *vectors {
	domain := types.Domain{ChainID: 31337, AVS: types.Address{0xe5, 0x93, 19: 0x55}}
	v := &vectors{Domain: domainVector{word(domain.ChainID), domain.AVS, domain.Separator()}}
	v.Statements = statementVectors(domain)
	v.Blocks = blockVectors()
	v.Genesis = genesisVectorOf(v.Blocks[0].Hash, hashOf("table"))
	for _, n := range []int{1, 2, 3, 4, 5, 7, 11} {
		v.Tables = append(v.Tables, tableVectorOf(table(t, n)))
	}
	last := table(t, 11)
	for _, rows := range [][]types.OperatorIndex{{0}, {10}, {3, 4}, {2, 3}, {0, 5, 9}, {0, 1, 2, 3, 4, 5, 6, 7, 8, 9,
		10}} {
		m := multiVector{Proof: append([]types.Hash{}, last.MultiProof(rows)...)}
		for _, i := range rows {
			m.Indexes = append(m.Indexes, word(uint64(i)))
		}
		v.MultiProofs = append(v.MultiProofs, m)
	}
	v.Tree = treeVectors()
	for i := range v.Statements {
		v.Points = append(v.Points, point(v.Statements[i].Digest))
	}
	for _, edge := range []types.Hash{{}, {31: 1}, {31: 4}, maxHash(), fieldOrder(t)} {
		v.Points = append(v.Points, point(edge))
	}
	for i := range 3 {
		v.Signatures = append(v.Signatures, signatureVector(t, i, v.Statements[i].Digest))
	}
	return v
}

func statementVectors(d types.Domain) []statementVector {
	slot := types.Slot{Epoch: 7, Era: 2, View: 41, Lane: 0}
	lane := types.Slot{Epoch: 7, Era: 3, View: 1, Lane: 10_000}
	block, other := hashOf("block"), hashOf("other")
	rank := types.Rank{Epoch: 7, Era: 2, View: 40}
	resume := types.Resume{Epoch: 3, Height: 900, Block: block, TreeRoot: hashOf("tree"), Table: hashOf("table"),
		NextTable: hashOf("next"),
		L1:        types.L1Ref{Number: 20_000_000, Hash: hashOf("l1")}}
	peer := types.PeerAuth{PeerIDHash: hashOf("peer"), Epoch: 7, Expiry: 1_800_000_000, Challenge: hashOf("challenge")}
	at := func(s types.Slot) []types.Hash {
		return words(uint64(s.Epoch), uint64(s.Era), uint64(s.View), uint64(s.Lane))
	}
	of := func(r types.Rank) []types.Hash { return words(uint64(r.Epoch), uint64(r.Era), uint64(r.View)) }
	return []statementVector{
		statement(d, "vote", types.Vote{Slot: slot, Block: block, Justify: rank}, at(slot), []types.Hash{block},
			of(rank)),
		statement(d, "vote", types.Vote{Slot: lane, Block: other, Justify: rank}, at(lane), []types.Hash{other},
			of(rank)),
		statement(d, "vote", types.Vote{Slot: slot, Block: block, Justify: types.HandOverSlot(7).Rank()}, at(slot),
			[]types.Hash{block}, of(types.Rank{Epoch: 7})),
		statement(d, "proposal", types.Proposal{Slot: slot, Block: block}, at(slot), []types.Hash{block}),
		statement(d, "timeout", types.Timeout{Epoch: 7, Era: 2, View: 41, High: rank}, words(7, 2, 41), of(rank)),
		statement(d, "timeout", types.Timeout{Epoch: 7, Era: 2, View: types.ViewEra, High: rank},
			words(7, 2, uint64(types.ViewEra)), of(rank)),
		statement(d, "availability", types.Availability{Epoch: 7, Payload: hashOf("payload")}, words(7),
			[]types.Hash{hashOf("payload")}),
		statement(d, "coin", types.Coin{Epoch: 7, Era: 3}, words(7, 3)),
		statement(d, "toss", types.Toss{Epoch: 7, Era: 3}, words(7, 3)),
		statement(d, "dealing", types.Dealing{Epoch: 7, Secret: hashOf("secret")}, words(7),
			[]types.Hash{hashOf("secret")}),
		statement(d, "resume", resume, words(3, 900), []types.Hash{block, hashOf("tree"), hashOf("table"),
			hashOf("next"), word(20_000_000), hashOf("l1")}),
		statement(d, "peer_auth", peer, []types.Hash{hashOf("peer"), word(7), word(1_800_000_000),
			hashOf("challenge")}),
	}
}

func statement(d types.Domain, kind string, s types.Statement, fields ...[]types.Hash) statementVector {
	return statementVector{kind, bytesJoin(fields), s.StructHash(), d.Digest(s)}
}

func blockVectors() []blockVector {
	empty := types.Words{}
	full := types.Words{
		Slot: types.Slot{Epoch: 1, Era: 2, View: 3, Lane: 4}, Height: 5, Parent: hashOf("parent"),
		Justify: types.Slot{Epoch: 6, Era: 7, View: 8, Lane: 9},
		Header: types.Header{
			Flags: types.FlagClosing, Payload: hashOf("payload"), PayloadSize: 10, DACert: hashOf("da"),
			L1:          types.L1Ref{Number: 11, Hash: hashOf("l1")},
			TimestampMs: 12, TreeRoot: hashOf("tree"), Proposer: 13, FeeAccount: types.Address{1, 2, 3, 19: 20},
			FeeGwei:   14,
			NextTable: hashOf("next"), CoinSeed: hashOf("coin"), BeaconInput: hashOf("input"),
			BeaconOutput: hashOf("output"), BeaconProof: hashOf("proof"),
		},
	}
	var out []blockVector
	for _, w := range []types.Words{empty, full} {
		list := w.List()
		out = append(out, blockVector{list[:], w.Hash()})
	}
	return out
}

func genesisVectorOf(l1, table types.Hash) genesisVector {
	p := types.GenesisParams{L1: types.L1Ref{Number: 1234, Hash: l1}, TimestampMs: 1_763_683_200_000, Table: table,
		Seed:         types.GenesisSeed(l1, table),
		EmptyPayload: sha256.Sum256([]byte("espresso/tiramisu/empty/v1"))}
	return genesisVector{word(p.L1.Number), l1, word(p.TimestampMs), table, p.Seed, p.EmptyPayload,
		types.Genesis(p).Hash()}
}

func tableVectorOf(c *committee.Committee) tableVector {
	total := c.TotalKey()
	x, y := halves(total.G1())
	v := tableVector{Root: c.Root(), Total: word(uint64(c.Total())), KeyX: x, KeyY: y, Commitment: c.Commitment()}
	for _, m := range c.Members() {
		x, y := halves(m.Key.G1())
		v.Operators = append(v.Operators, m.Operator)
		v.Weights = append(v.Weights, word(uint64(m.Weight)))
		v.KeysX, v.KeysY = append(v.KeysX, x), append(v.KeysY, y)
	}
	return v
}

func treeVectors() []treeVector {
	var out []treeVector
	var leaves []types.Hash
	tree := types.EmptyTree()
	for i := range 13 {
		leaf := hashOf("leaf" + string(rune('a'+i)))
		leaves, tree = append(leaves, leaf), tree.Append(leaf)
		if i != 0 && i != 1 && i != 6 && i != 7 && i != 12 {
			continue
		}
		for _, at := range []int{0, i / 2, i} {
			path := append([]types.Hash{}, types.TreeProof(leaves, uint64(at))...)
			if !types.VerifyTree(tree.Root(), tree.Size(), uint64(at), leaves[at], path) {
				panic("the vector itself does not verify")
			}
			out = append(out, treeVector{tree.Root(), word(tree.Size()), word(uint64(at)), leaves[at], path})
		}
	}
	return out
}

func point(digest types.Hash) pointVector {
	x, y := halves(bls.HashToG1(digest))
	return pointVector{digest, x, y}
}

func signatureVector(t *testing.T, i int, digest types.Hash) signedVector {
	key := secret(t, i)
	g2 := key.Public().G2()
	return signedVector{types.Hash(key.Bytes()), digest, split(func() []byte { s := key.Sign(digest); return s[:] }()),
		split(func() []byte { g := key.Public().G1(); return g[:] }()), split(g2[:])}
}

func table(t *testing.T, n int) *committee.Committee {
	t.Helper()
	var members []committee.Member
	for i := range n {
		members = append(members, committee.Member{
			Operator: types.Address{0: byte(i + 1), 19: 0xaa}, Key: secret(t, i).Public(),
			Weight: types.Weight(1_000_000_000 * uint64(1+i*i)),
		})
	}
	c, err := committee.New(0, types.Hash{}, members)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// secret returns a fixed, publicly known test key.
func secret(t *testing.T, i int) *bls.SecretKey {
	t.Helper()
	scalar := types.Keccak([]byte("espresso vectors"), []byte{byte(i)})
	scalar[0] = 0 // Clearing the top byte keeps the scalar below the group order.
	key, err := bls.SecretKeyFromBytes(scalar[:])
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func hashOf(s string) types.Hash { return types.Keccak([]byte(s)) }

func word(v uint64) (w types.Hash) {
	binary.BigEndian.PutUint64(w[24:], v)
	return w
}

func words(list ...uint64) (out []types.Hash) {
	for _, v := range list {
		out = append(out, word(v))
	}
	return out
}

func bytesJoin(parts [][]types.Hash) (out []types.Hash) {
	for _, p := range parts {
		out = append(out, p...)
	}
	return out
}

func halves(p [64]byte) (x, y types.Hash) { return types.Hash(p[:32]), types.Hash(p[32:]) }

func split(b []byte) (out []types.Hash) {
	for ; len(b) > 0; b = b[32:] {
		out = append(out, types.Hash(b[:32]))
	}
	return out
}

func maxHash() (h types.Hash) {
	for i := range h {
		h[i] = 0xff
	}
	return h
}

func fieldOrder(t *testing.T) types.Hash {
	t.Helper()
	b, err := hex.DecodeString("30644e72e131a029b85045b68181585d97816a916871ca8d3c208c16d87cfd47")
	if err != nil {
		t.Fatal(err)
	}
	return types.Hash(b)
}
