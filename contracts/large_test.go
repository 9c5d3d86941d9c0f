package contracts_test

import (
	"encoding/json"
	"flag"
	"maps"
	"math/big"
	"os"
	"slices"
	"testing"

	"github.com/consensys/gnark-crypto/ecc/bn254/fr"
	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/core/vm"
	"github.com/ethereum/go-ethereum/core/vm/program"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/certparts"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
)

// largeCost is the cost of one operation that spans several transactions.
type largeCost struct {
	Transactions int    `json:"transactions"`
	Gas          uint64 `json:"gas"`
	MostGas      uint64 `json:"most_gas"` // The highest gas of one transaction.
	MostBytes    uint64 `json:"most_bytes"`
}

// largeChain is a chain whose stake table is large, starting with epoch 2. Only the first rows are registered in
// EigenLayer. The others are fictitious operators, whose address, weight and secret key are all the same number.
type largeChain struct {
	*gasChain
	members []committee.Member
	large   *committee.Committee
	costs   map[string]largeCost
}

func newLargeChain(t testing.TB, o chaintest.Options, n, registered int) *largeChain {
	t.Helper()
	w, c := startedChainOf(t, o, slices.Repeat([]int64{64}, registered)...)
	l := &largeChain{gasChain: &gasChain{chain: c, scalars: map[avs.Address]*big.Int{}}, costs: map[string]largeCost{}}
	for i := range int64(n) {
		number := big.NewInt(32e9 + i)
		key, err := bls.SecretKeyFromBytes(common.BigToHash(number).Bytes())
		must(t, err)
		m := committee.Member{Operator: avs.Address(common.BigToAddress(number)), Key: key.Public(),
			Weight: avs.Weight(number.Uint64())}
		l.members, l.scalars[m.Operator] = append(l.members, m), number
	}
	for operator, key := range c.signer {
		l.scalars[operator] = new(big.Int).SetBytes(key.Bytes())
	}
	var err error
	l.large, err = committee.New(2, avs.Hash{}, slices.Concat(c.table.Members(), l.members[registered:]))
	must(t, err)
	c.later[2], c.later[4] = l.large, l.large
	for e := range avs.Epoch(2) {
		tx, err := w.post(l.pair(e, params.Root(e), 0, 0))
		w.sent("epoch root", tx, err)
	}
	return l
}

// signWithout signs with every row of the table except those for which absent is true.
func (l *largeChain) signWithout(table *committee.Committee, s avs.Statement,
	absent func(row int) bool) (avs.Bitmap, avs.Signature) {
	var signers []avs.OperatorIndex
	sum := new(big.Int)
	for i := range avs.OperatorIndex(table.N()) {
		if !absent(int(i)) {
			signers = append(signers, i)
			sum.Add(sum, l.scalars[table.Operator(i)])
		}
	}
	key, err := bls.SecretKeyFromBytes(common.BigToHash(sum.Mod(sum, fr.Modulus())).Bytes())
	must(l.w.t, err)
	return avs.NewBitmap(signers...), key.Sign(l.w.domain.Digest(s))
}

// third selects just under one third of the rows, spread over the table. Each k from 0 to 2 selects other rows, and
// none selects the first 30.
func third(k int) func(int) bool { return func(row int) bool { return row >= 30 && row%3 == k } }

// finalWithout returns the finality proof of a made-up block in epoch 2. Its variant changes the block's hash.
func (l *largeChain) finalWithout(height avs.Height, variant byte, absent func(int) bool) *avs.Checkpoint {
	parent := avs.Words{Slot: avs.Slot{Epoch: 2, View: avs.View(height)}, Height: height,
		Parent: avs.Keccak([]byte{variant}), Header: avs.Header{TimestampMs: l.w.latest().Time * 1000}}
	if height == params.Root(2) {
		parent.Header.L1, parent.Header.NextTable = l.w.l1Ref(1), l.large.Commitment()
	}
	l.w.attach(&parent)
	child := avs.Words{Slot: parent.Slot, Height: height + 1, Parent: parent.Hash(), Justify: parent.Slot}
	child.Slot.View++
	qc := avs.QC{Slot: child.Slot, Block: child.Hash(), Justify: parent.Slot.Rank()}
	qc.Signers, qc.Sig = l.signWithout(l.large, qc.Vote(), absent)
	return &avs.Checkpoint{Child: child, Parent: parent, Cert: qc}
}

// send sends one transaction of an operation, and fails unless it is within the limits of size and gas.
func (l *largeChain) send(operation string, to common.Address, data []byte) *types.Receipt {
	w := l.w
	w.t.Helper()
	opts := *w.owner
	opts.GasLimit = poster.MaxGas
	tx, err := bind.NewBoundContract(to, abi.ABI{}, w.client, w.client, w.client).RawTransact(&opts, data)
	r := w.sent(operation, tx, err)
	if tx.Size() >= poster.MaxData {
		w.t.Fatalf("%s: a transaction has %d bytes", operation, tx.Size())
	}
	c := l.costs[operation]
	l.costs[operation] = largeCost{c.Transactions + 1, c.Gas + r.GasUsed, max(c.MostGas, r.GasUsed),
		max(c.MostBytes, tx.Size())}
	return r
}

// call sends a contract call in the way that the services do, after any parts that it needs. arguments must return the
// current values of the certificates.
func (l *largeChain) call(operation string, to common.Address, meta *bind.MetaData, method string,
	arguments func() []any, table *committee.Committee, certificates ...*bindings.QuorumCertificate) *types.Receipt {
	t := l.w.t
	t.Helper()
	parsed, err := meta.GetAbi()
	must(t, err)
	var list []certparts.Certificate
	for _, c := range certificates {
		list = append(list, certparts.Certificate{Table: table, Value: c})
	}
	data, parts, err := certparts.Fit(t.Context(), l.w.client, to,
		func() ([]byte, error) { return parsed.Pack(method, arguments()...) }, list...)
	must(t, err)
	parts, err = certparts.Missing(t.Context(), l.w.client, parts, nil)
	must(t, err)
	for _, p := range parts {
		l.send(operation, p.Verifier, p.Data)
	}
	return l.send(operation, to, data)
}

func (l *largeChain) checkpoint(operation string, height avs.Height, absent func(int) bool) {
	w := l.w
	w.t.Helper()
	c, err := calldata.Checkpoint(w.domain, l.large, l.finalWithout(height, 0, absent))
	must(w.t, err)
	l.call(operation, w.lightClientAt, bindings.LightClientMetaData, "checkpoint",
		func() []any { return []any{c.Child, c.Parent, c.Certificate} }, l.large, &c.Certificate)
	if got, err := w.light.Finalized(w.call()); err != nil || got.Height != uint64(height) {
		w.t.Fatalf("%s: finalized %+v, %v", operation, got, err)
	}
}

// registryCode returns a contract that stands in for EspressoAVS and EigenLayer during a snapshot, so that thousands
// of operators need not register. It has n members. An operator's weight and secret key are its address.
func registryCode(n int) []byte {
	p := program.New()
	on := func(signature string, body *program.Program) {
		p.Push(0).Op(vm.CALLDATALOAD).Push(224).Op(vm.SHR).Push(crypto.Keccak256([]byte(signature))[:4])
		p.Op(vm.EQ, vm.ISZERO)
		end := p.Size() + 4 + body.Size() // PUSH2 and JUMPI take 4 bytes.
		p.Op(vm.PUSH2).Append([]byte{byte(end >> 8), byte(end)}).Op(vm.JUMPI).Append(body.Bytes()).Op(vm.JUMPDEST)
	}
	word := func(value int) *program.Program { return program.New().Push(value).Push(0).Op(vm.MSTORE) }
	on("isMemberOfOperatorSet(address,(address,uint32))", word(1).Return(0, 32))
	on("weights(address[])", program.New().Op(vm.CALLDATASIZE).Push(4).Push(0).
		Op(vm.CALLDATACOPY, vm.CALLDATASIZE).Push(0).Op(vm.RETURN))
	on("getBN254Key((address,uint32),address)", word(1).Push(2).Push(32).Op(vm.MSTORE).
		Push(68).Op(vm.CALLDATALOAD).Push(64).Op(vm.MSTORE).StaticCall(nil, 7, 0, 96, 0, 64).Return(0, 192))
	on("getMemberCount((address,uint32))", word(n).Return(0, 32))
	return p.Return(0, 64).Bytes() // All other values are zero, so a stake table expires immediately.
}

// resume takes a snapshot of all fictitious operators in a second light client, and resumes it after its stake tables
// have expired.
func (l *largeChain) resume() {
	w := l.w
	w.t.Helper()
	registry := w.deployRaw(w.t, registryCode(len(l.members)))
	p, err := w.light.Parameters(w.call())
	must(w.t, err)
	w.domain.AVS = avs.Address(registry)
	at, tx, light, err := bindings.DeployLightClient(w.owner, w.client, registry, registry, registry, registry, p,
		w.owner.From)
	w.sent("deploy", tx, err)
	for chunk := range slices.Chunk(l.members, 128) {
		var operators []common.Address
		for _, m := range chunk {
			operators = append(operators, common.Address(m.Operator))
		}
		l.call("snapshot", at, bindings.LightClientMetaData, "snapshot", func() []any { return []any{operators} }, nil)
	}
	delete(l.costs, "snapshot") // The real contracts cost more.
	tx, err = light.Start(w.owner, 1)
	w.sent("start", tx, err)

	snapshot, err := committee.New(0, avs.Hash{}, l.members)
	must(w.t, err)
	r := avs.Resume{Epoch: 2, Height: 40, Block: avs.Hash{1}, Table: snapshot.Commitment(),
		NextTable: snapshot.Commitment(), L1: w.l1Ref(1)}
	signers, sig := l.signWithout(snapshot, r, third(0))
	c, err := calldata.Resume(w.domain, snapshot, r, signers, sig)
	must(w.t, err)
	l.call("resume", at, bindings.LightClientMetaData, "resume",
		func() []any { return []any{c.Resumption, c.Certificate} }, snapshot, &c.Certificate)
	if got, err := light.Finalized(w.call()); err != nil || got.Height != 40 {
		w.t.Fatalf("finalized %+v, %v", got, err)
	}
}

var largeOperators = flag.Int("operators", 14_000, "the size of a large committee")

// BenchmarkLargeCommittee reports the gas of the light client's operations with 14,000 operators. It fails if a
// transaction exceeds the limit on size or gas. With -update-gas, it writes testdata/gas-large.json.
func BenchmarkLargeCommittee(b *testing.B) {
	o := options(1, 0, 1000) // Like TestGasTable, it measures one strategy, and no consistency proofs.
	o.NoNativeETH, o.PlainCheckpoints = true, true
	l := newLargeChain(b, o, *largeOperators, 1)
	l.checkpoint("checkpoint, 2% absent", 34, func(row int) bool { return row%50 == 49 })
	l.checkpoint("checkpoint, a third absent", 35, third(0))
	l.checkpoint("checkpoint, the same third absent again", 36, third(0))
	l.checkpoint("epoch root, a third absent", params.Root(2), third(1))
	l.w.wantNextRoot(3)
	l.resume()
	raw, err := json.MarshalIndent(map[string]any{"operators": *largeOperators, "operations": l.costs}, "", "  ")
	must(b, err)
	if *updateGas {
		must(b, os.WriteFile("testdata/gas-large.json", append(raw, '\n'), 0o600))
	}
	for _, name := range slices.Sorted(maps.Keys(l.costs)) {
		b.Run(name, func(b *testing.B) {
			b.ReportMetric(float64(l.costs[name].Gas), "gas/op")
			b.ReportMetric(float64(l.costs[name].Transactions), "transactions/op")
			b.ReportMetric(0, "ns/op") // The EVM's running time is irrelevant.
		})
	}
}

// A certificate in parts is accepted only for exactly the non-signers that were recorded, and parts that other
// accounts record do not affect it.
func TestLightClientVerifiesCertificateInParts(t *testing.T) {
	l := newLargeChain(t, options(1, 0, delay), calldata.SegmentRows+70, 1)
	w := l.w
	at, err := w.light.VERIFIER(w.call())
	must(t, err)
	verifier, err := bindings.NewCertificateVerifier(at, w.client)
	must(t, err)
	split := func(absent func(int) bool) (calldata.CheckpointCall, []calldata.Part) {
		call, err := calldata.Checkpoint(w.domain, l.large, l.finalWithout(35, 0, absent))
		must(t, err)
		var parts []calldata.Part
		call.Certificate, parts = calldata.Split(l.large, call.Certificate)
		return call, parts
	}
	record := func(account int, parts ...calldata.Part) {
		for _, p := range parts {
			tx, err := verifier.Record(signer(t, w.l1, account), p.Table, p.Rows, p.Proof)
			w.sent("record", tx, err)
		}
	}
	rejected := func(want string, call calldata.CheckpointCall) {
		t.Helper()
		tx, err := w.post(call)
		w.wantRevert(want, tx, err)
	}
	call, parts := split(func(row int) bool { return row%100 == 0 || row == 1023 || row == 1024 })
	record(0, parts[1])
	rejected("SegmentNotRecorded", call)
	tx, err := verifier.Record(w.owner, parts[0].Table, lighter(parts[0].Rows), parts[0].Proof)
	w.wantRevert("InvalidMultiproof", tx, err)
	minority, others := split(func(row int) bool { return row > 700 })
	record(9, slices.Concat(parts, others)...)
	rejected("QuorumMissing", minority)

	hidden := call
	hidden.Certificate.Proof = slices.Clone(call.Certificate.Proof)
	hidden.Certificate.Proof[4] = [32]byte{} // This leaves out the second segment.
	rejected("InvalidSignature", hidden)
	hidden.Certificate.Proof = call.Certificate.Proof[:4]
	rejected("InvalidBitmap", hidden)
	tx, err = w.post(call)
	w.sent("checkpoint", tx, err)
}
