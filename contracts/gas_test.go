package contracts_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/big"
	"os"
	"strconv"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

var updateGas = flag.Bool("update-gas", false,
	"write testdata/gas*.json, averaging over GAS_DIGESTS digests (default 100)")

// gasRow is the gas of a finality proof for one committee size and number of non-signers. The gas depends on the signed
// digest, so several are measured. The first few are compared exactly, and the mean is compared with the limits.
type gasRow struct {
	Operators int      `json:"operators"`
	Absent    int      `json:"absent"`
	Mean      uint64   `json:"mean"`
	First     []uint64 `json:"first"`
}

type gasTable struct {
	Digests    int      `json:"digests"`
	Checkpoint []gasRow `json:"checkpoint"`
	// Signatures is the gas to verify two signatures by one key, without the transaction's intrinsic cost.
	Signatures gasRow            `json:"two_signatures,omitzero"`
	Calls      map[string]uint64 `json:"calls"`
}

const (
	comparedDigests = 2
	longestProof    = "consistency proof, height 2^30"
)

// TestGasTable compares the gas of finality proofs and evidence under each Ethereum fork with the tables in the
// repository, so that a change of the contracts that affects gas becomes visible. -update-gas writes new tables.
func TestGasTable(t *testing.T) {
	testsize.Slow(t)
	t.Run("Osaka", func(t *testing.T) { checkGoals(t, compareGas(t, "testdata/gas.json", false)) })
	t.Run("Amsterdam", func(t *testing.T) { compareGas(t, "testdata/gas-amsterdam.json", true) })
}

// compareGas measures gas under one Ethereum fork, compares it with the committed table, and returns that table.
func compareGas(t *testing.T, gasFile string, amsterdam bool) gasTable {
	digests := comparedDigests
	if *updateGas {
		digests = 100
		if n, err := strconv.Atoi(os.Getenv("GAS_DIGESTS")); err == nil {
			digests = max(n, comparedDigests)
		}
	}
	got := measureGas(t, digests, amsterdam)
	if *updateGas {
		raw, err := json.MarshalIndent(got, "", "  ")
		must(t, err)
		must(t, os.WriteFile(gasFile, append(raw, '\n'), 0o600))
	}
	raw, err := os.ReadFile(gasFile)
	must(t, err)
	var want gasTable
	must(t, json.Unmarshal(raw, &want))
	if len(want.Checkpoint) != len(got.Checkpoint) {
		t.Fatalf("%d rows in %s, %d measured", len(want.Checkpoint), gasFile, len(got.Checkpoint))
	}
	rows := append(append([]gasRow{}, got.Checkpoint...), got.Signatures)
	for i, w := range append(append([]gasRow{}, want.Checkpoint...), want.Signatures) {
		if fmt.Sprint(w.First) != fmt.Sprint(rows[i].First) || w.Operators != rows[i].Operators ||
			w.Absent != rows[i].Absent {
			t.Errorf("%d operators, %d absent: %v, in %s %v", w.Operators, w.Absent, rows[i].First, gasFile, w.First)
		}
	}
	for name, gas := range want.Calls {
		// Allow 2% either way, because some calls contain L1 block hashes, and zero bytes cost less gas.
		if off := max(got.Calls[name], gas) - min(got.Calls[name], gas); off*50 > gas {
			t.Errorf("%s: %d, in %s %d", name, got.Calls[name], gasFile, gas)
		}
	}
	return want
}

// checkGoals compares the recorded mean gas of finality proofs with its limits, which are a fixed budget for
// verification plus 25,000 gas for storage.
func checkGoals(t *testing.T, table gasTable) {
	t.Helper()
	const storage = 25_000
	if table.Digests < 100 {
		t.Errorf("the table has means of %d digests, want 100", table.Digests)
	}
	by := map[[2]int]uint64{}
	for _, r := range table.Checkpoint {
		by[[2]int{r.Operators, r.Absent}] = r.Mean
		if r.Absent == 0 && r.Mean > 165_000+storage {
			t.Errorf("%d operators, all signing: %d", r.Operators, r.Mean)
		}
	}
	for absent, limit := range map[int]uint64{10: 235_000 + storage, 33: 328_000 + storage} {
		if got := by[[2]int{100, absent}]; got == 0 || got > limit {
			t.Errorf("100 operators, %d absent: %d, limit %d", absent, got, limit)
		}
	}
	if each := (by[[2]int{200, 66}] - by[[2]int{200, 10}]) / 56; each > 9_000 {
		t.Errorf("a non-signer costs %d", each)
	}
	if got := table.Calls[longestProof]; got == 0 || got > 40_000 {
		t.Errorf("a consistency proof costs %d", got)
	}
	if table.Signatures.Mean > 140_000 {
		t.Errorf("two signatures of one key cost %d", table.Signatures.Mean)
	}
}

func measureGas(t *testing.T, digests int, amsterdam bool) gasTable {
	// The table lists a slash in one strategy, and a checkpoint and its consistency proof separately.
	o := options(1, 0, delay)
	o.Chain.Amsterdam, o.NoNativeETH, o.PlainCheckpoints = amsterdam, true, true
	w := newFixtureOf(t, o)
	c := w.run(100, 100, 100, 100)
	g := &gasChain{chain: c, scalars: map[avs.Address]*big.Int{}}
	out := gasTable{Digests: digests, Calls: map[string]uint64{}}
	sizes := []int{4, 32, 100, 200, 1000}
	for k, n := range sizes {
		g.tableOf(avs.Epoch(k+2), n)
	}
	for e := avs.Epoch(0); int(e) < len(sizes)+2; e++ {
		if e >= 2 {
			n := sizes[e-2]
			tx, err := w.post(g.pair(e, params.First(e)+1, 0, 0)) // Most checkpoints follow one in the same epoch.
			w.sent("first checkpoint of an epoch", tx, err)
			for _, absent := range absences(n) {
				out.Checkpoint = append(out.Checkpoint, g.measure(e, n, absent, digests))
			}
		}
		// Post the block of epoch e that fixes a later stake table, signed by the operators of epoch e.
		call := g.pair(e, params.Root(e), 0, 0)
		for k := 1; e == 0 && len(call.Certificate.Roots) > 1; k++ { // Its digest depends on a random L1 block hash.
			call = g.pair(e, params.Root(e), k, 0)
		}
		tx, err := w.post(call)
		r := w.sent("root", tx, err)
		if e == 0 {
			out.Calls["epoch root, 4 operators"] = r.GasUsed
		}
	}
	if !amsterdam { // executionGas subtracts the intrinsic gas of the Osaka fork.
		out.Signatures = signatureGas(w, c, digests)
	}
	measureOffenses(w, c, out.Calls)
	measureCases(t, o, out.Calls)
	out.Calls["consistency proof, height 2^20"] = consistencyGas(g, 20)
	out.Calls[longestProof] = consistencyGas(g, 30)
	p := calldata.Audit(c.table)[0]
	tx, err := w.auditor().Audit(w.owner, p.Table, p.Rows, p.Proof)
	out.Calls["audit, 4 operators"] = w.sent("audit", tx, err).GasUsed
	return out
}

// absences returns the numbers of non-signers to measure: a few, 10% and one third, as long as a quorum remains.
func absences(n int) (out []int) {
	seen := map[int]bool{}
	for _, k := range []int{0, 1, 10, 33, n / 10, 33 * n / 100} {
		if !seen[k] && 3*k < n {
			seen[k] = true
			out = append(out, k)
		}
	}
	return out
}

// gasChain signs for large committees quickly, by signing once with the sum of the signers' secret keys.
type gasChain struct {
	*chain
	scalars map[avs.Address]*big.Int
}

func (g *gasChain) tableOf(epoch avs.Epoch, n int) {
	t := g.w.t
	t.Helper()
	members := make([]committee.Member, n)
	for i := range members {
		name := fmt.Sprintf("gas %d operator %d", epoch, i)
		scalar := avs.Keccak([]byte(name))
		scalar[0] = 0
		key, err := bls.SecretKeyFromBytes(scalar[:])
		must(t, err)
		members[i] = committee.Member{Operator: addressOf(name), Key: key.Public(), Weight: 32e9}
		g.scalars[members[i].Operator] = new(big.Int).SetBytes(scalar[:])
	}
	table, err := committee.New(epoch, avs.Hash{}, members)
	must(t, err)
	g.later[epoch] = table
}

// fixedHeader returns the same header in every run, because the gas for hashing to the curve depends on the digest.
func fixedHeader() avs.Header {
	return avs.Header{Payload: avs.Keccak([]byte("payload")), PayloadSize: 1_000_000, DACert: avs.Keccak([]byte("da")),
		L1: avs.L1Ref{Number: 1000, Hash: avs.Keccak([]byte("l1"))}, TimestampMs: 1_800_000_000_000,
		TreeRoot: avs.Keccak([]byte("tree")), Proposer: 3}
}

// pair returns a finality proof for a made-up parent and child block. They need no real ancestors, because the contract
// only checks these two, and the parent's block tree.
func (g *gasChain) pair(epoch avs.Epoch, height avs.Height, variant, absent int) calldata.CheckpointCall {
	t, table := g.w.t, g.of(epoch)
	t.Helper()
	parent := avs.Words{
		Slot: avs.Slot{Epoch: epoch, View: 1_000_000}, Height: height, Parent: avs.Keccak([]byte{byte(variant)}),
		Justify: avs.Slot{Epoch: epoch, View: 999_999},
		Header:  fixedHeader(),
	}
	if height == params.Root(epoch) {
		parent.Header.L1 = g.w.l1Ref(1)
		if next := g.later[epoch+2]; next != nil {
			parent.Header.NextTable = next.Commitment()
		}
	}
	g.w.attach(&parent)
	child := parent
	child.Height, child.Parent, child.Justify = height+1, parent.Hash(), parent.Slot
	child.Slot.View++
	child.Header.NextTable = avs.Hash{}
	vote := avs.Vote{Slot: child.Slot, Block: child.Hash(), Justify: child.Justify.Rank()}
	qc := g.quick(table, vote, absent)
	call, err := calldata.Checkpoint(g.w.domain, table, &avs.Checkpoint{Child: child, Parent: parent, Cert: qc})
	must(t, err)
	return call
}

func (g *gasChain) quick(table *committee.Committee, vote avs.Vote, absent int) avs.QC {
	var signers avs.Bitmap
	sum := new(big.Int)
	out := map[int]bool{}
	for k := range absent {
		out[k*table.N()/absent] = true
	}
	if _, known := g.scalars[table.Member(0).Operator]; !known { // This is the genesis table.
		s, sig := g.sign(table, vote)
		return avs.QC{Slot: vote.Slot, Block: vote.Block, Justify: vote.Justify, Signers: s, Sig: sig}
	}
	for i := range table.N() {
		if !out[i] {
			signers = signers.With(avs.OperatorIndex(i))
			sum.Add(sum, g.scalars[table.Member(avs.OperatorIndex(i)).Operator])
		}
	}
	order, _ := new(big.Int).SetString("21888242871839275222246405745257275088548364400416034343698204186575808495617",
		10)
	var scalar [32]byte
	sum.Mod(sum, order).FillBytes(scalar[:])
	key, err := bls.SecretKeyFromBytes(scalar[:])
	must(g.w.t, err)
	return avs.QC{Slot: vote.Slot, Block: vote.Block, Justify: vote.Justify, Signers: signers,
		Sig: key.Sign(g.w.domain.Digest(vote))}
}

func (g *gasChain) measure(epoch avs.Epoch, n, absent, digests int) gasRow {
	w := g.w
	w.t.Helper()
	light, err := bindings.LightClientMetaData.GetAbi()
	must(w.t, err)
	return meanOf(n, absent, digests, func(k int) uint64 {
		call := g.pair(epoch, params.First(epoch)+2, k, absent)
		input, err := light.Pack("checkpoint", call.Child, call.Parent, call.Certificate)
		must(w.t, err)
		return w.transactionGas(w.lightClientAt, input)
	})
}

// consistencyGas returns how much more a checkpoint costs with its consistency proof, in a block tree with this many
// levels. It uses heights just below a power of two, because they have the longest paths.
func consistencyGas(g *gasChain, levels int) uint64 {
	w := g.w
	w.t.Helper()
	height := avs.Height(1<<levels - 15)
	previous := avs.Words{Slot: avs.Slot{Epoch: params.EpochOf(height), View: 1_000_000}, Height: height,
		Parent: avs.Keccak([]byte("parent")), Header: fixedHeader()}
	path := make([][32]byte, levels)
	for level := range path { // The left siblings make up the tree before the previous block.
		path[level] = avs.Keccak([]byte{byte(level)})
		if level == 0 {
			previous.Header.TreeRoot = path[0]
		} else if height>>level&1 == 1 {
			previous.Header.TreeRoot = avs.NodeHash(path[level], previous.Header.TreeRoot)
		}
	}
	hash := previous.Hash()
	root := avs.LeafHash(hash[:])
	for level, sibling := range path {
		if height>>level&1 == 1 {
			root = avs.NodeHash(sibling, root)
		} else {
			root = avs.NodeHash(root, sibling)
		}
	}
	parent := previous
	parent.Height, parent.Header.TreeRoot = height+9, root
	child := parent
	child.Parent, child.Justify, child.Slot.View = parent.Hash(), parent.Slot, parent.Slot.View+1
	g.later[parent.Slot.Epoch] = g.table
	call := g.prepare(&child, &parent)

	from := w.nextLightClientOf(bindings.LightClientMetaData, "")
	table, read := g.table.Commitment(), w.l1Ref(1).Number
	tx, err := w.light.TakeOverAt(w.owner, from, bindings.LightClientAnchor{Height: uint64(height), BlockHash: hash,
		Table: table, TableL1Block: read, NextTable: table, NextTableL1Block: read}, 1)
	w.sent("take over", tx, err)
	gas := func(method string, args ...any) uint64 {
		return w.transactionGas(w.lightClientAt, w.change(method, from, bindings.LightClientMetaData, args...).data)
	}
	return gas("extend", []bindings.LightClientCommit{call.Commit()}, calldata.Words(&previous), [][][32]byte{path}) -
		gas("checkpoint", call.Child, call.Parent, call.Certificate)
}

func meanOf(n, absent, digests int, gas func(int) uint64) gasRow {
	row := gasRow{Operators: n, Absent: absent}
	var sum uint64
	for k := range digests {
		used := gas(k)
		sum += used
		if k < comparedDigests {
			row.First = append(row.First, used)
		}
	}
	row.Mean = sum / uint64(digests)
	return row
}

// transactionGas returns the gas that a transaction would use, including the intrinsic cost, without sending it.
func (w *fixture) transactionGas(to common.Address, input []byte) uint64 {
	w.t.Helper()
	var out struct {
		GasUsed hexutil.Uint64 `json:"gasUsed"`
		Error   string         `json:"error"`
		Output  hexutil.Bytes  `json:"output"`
	}
	msg := map[string]any{"from": w.owner.From, "to": to, "data": hexutil.Bytes(input),
		"gas": hexutil.Uint64(16_000_000)}
	must(w.t, w.client.Client().CallContext(w.t.Context(), &out, "debug_traceCall", msg, "latest",
		map[string]any{"tracer": "callTracer"}))
	if out.Error != "" {
		w.t.Fatalf("%s: %s", out.Error, errorName(out.Output))
	}
	return uint64(out.GasUsed)
}

// signatureGas measures the verification of two signatures by one key. It uses a reward claim that passes all earlier
// checks.
func signatureGas(w *fixture, c *chain, digests int) gasRow {
	slasher, err := bindings.EquivocationSlasherMetaData.GetAbi()
	must(w.t, err)
	op := c.operator(0)
	return meanOf(1, 0, digests, func(k int) uint64 {
		call := w.twoVotes(op, avs.Slot{View: avs.View(1000 + k)})
		call.Proof.SigA = calldata.G1(op.key.Sign(avs.Hash{1}))
		input, err := slasher.Pack("claimVotes", call.Operator, call.Slot, call.A, call.B, call.Proof, op.From,
			[32]byte{})
		must(w.t, err)
		return w.executionGas(w.slasherAt, input, "InvalidSignatures")
	})
}

// measureOffenses records the gas used to slash one offense of each kind, with one strategy.
func measureOffenses(w *fixture, c *chain, calls map[string]uint64) {
	op, other := c.operator(0), c.operator(1)
	votes := w.twoVotes(op, avs.Slot{View: 3})
	id := calldata.EvidenceID(calldata.KindTwoVotes, avs.Address(op.From), avs.Slot{View: 3})
	tx, err := w.slasher.Commit(w.owner, calldata.Commitment(w.domain.ChainID, w.slasherAt, id,
		calldata.SignaturesHash(votes.Proof.SigA, votes.Proof.SigB), op.From, avs.Hash{}))
	calls["commit"] = w.sent("commit", tx, err).GasUsed
	tx, err = w.proveVotes(w.owner, votes)
	calls["E1, first slash of the operator"] = w.sent("E1", tx, err).GasUsed
	tx, err = w.proveProposals(w.owner, w.twoProposals(op, avs.Slot{View: 3}))
	calls["E2, a later slash"] = w.sent("E2", tx, err).GasUsed
	tx, err = w.proveLie(w.owner, w.lie(other, avs.Vote{Slot: avs.Slot{View: 5}, Justify: avs.Rank{View: 4}},
		avs.Timeout{View: 5, High: avs.Rank{View: 2}}))
	calls["E3, first slash of the operator"] = w.sent("E3", tx, err).GasUsed
	tx, err = w.claimVotes(w.owner, votes, op.From, avs.Hash{})
	calls["claim"] = w.sent("claim", tx, err).GasUsed
	must(w.t, w.l1.Mine(claimBlocks))
	tx, err = w.slasher.Settle(w.owner, id)
	calls["settle"] = w.sent("settle", tx, err).GasUsed
}

// measureCases records the gas of each step of a case by two of four operators. Every QC lacks one signer.
func measureCases(t *testing.T, o chaintest.Options, calls map[string]uint64) {
	w, c := startedChainOf(t, o, 100, 100, 100, 100)
	record := func(name string) func(*types.Transaction, error) *types.Receipt {
		return func(tx *types.Transaction, err error) *types.Receipt {
			r := w.sent(name, tx, err)
			calls["case: "+name] = r.GasUsed
			return r
		}
	}
	record("admitTable")(c.admit(rootNaming(0, c.table.Commitment()), c.table.Commitment(), 3))
	qc := c.quorumAt(0, 5, 3)
	lie := w.proven(record("proveLyingCertificates")(c.proveTimeouts(qc, avs.Timeout{View: 5}, 0)))
	record("weigh, 1 operator")(c.weigh(lie, qc, 0))
	qc = c.quorumAt(0, 6, 3) // A QC that has been weighed against would save a new storage slot.
	votes := w.proven(record("proveCertificates")(w.proveCertificates(c, qc, c.otherVotes(qc, 1, 0, 1, 3))))
	fork := w.proven(record("escalate")(w.slasher.Escalate(w.owner, votes)))
	record("execute, 2 operators")(w.execute(c, fork, 0, 1))
}
