package contracts_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	avs "github.com/espresso-avs/espresso/core/types"
)

// runCase is what precedes the first preconfirmation of a round in its namespace, and whether that one counts.
type runCase struct {
	name    string
	padding int
	before  []byte
	counts  bool
}

func (p *promises) runCases(round uint64) []runCase {
	later := func(change func(*market.Preconfirmation), signer int) []byte {
		m := market.Preconfirmation{Round: round, Number: 9, Body: avs.Keccak(nil)}
		change(&m)
		m.Signature = p.w.signWith(signer, m.Digest(p.Domain))
		return m.Encode()
	}
	withBody := func(size int) []byte {
		return later(func(m *market.Preconfirmation) { m.Data = bytes.Repeat([]byte{1}, size) }, firstBuyer)
	}
	const full, space = market.Padding, market.MaxRunBytes - 2*market.PreconfirmationHead
	valid := withBody(0)
	return []runCase{
		{"alone", full, nil, true},
		{"no padding", 0, nil, false},
		{"short padding", full - 1, nil, false},
		{"damaged padding", full - 1, []byte{1}, false},
		{"gap", full, slices.Concat(valid, []byte{0}), false},
		{"wrong tag", full, slices.Concat([]byte{1}, valid[1:]), false},
		{"most messages", full, bytes.Repeat(valid, market.MaxRun-1), true},
		{"too many messages", full, bytes.Repeat(valid, market.MaxRun), false},
		{"most bytes, in a wrong body", full, withBody(space), true},
		{"too many bytes", full, withBody(space + 1), false},
		{"inside a body", full, withBody(market.PreconfirmationHead)[:market.PreconfirmationHead], false},
		{"invalid signature", full, slices.Concat(valid, valid[:len(valid)-1], []byte{1}), false},
		{"other signer", full, slices.Concat(valid, later(func(*market.Preconfirmation) {}, firstBuyer+1)), false},
		{"other round", full, later(func(m *market.Preconfirmation) { m.Round-- }, firstBuyer), false},
		{"end of the round", full, later(func(m *market.Preconfirmation) { m.Second = p.Round }, firstBuyer), true},
		{"repeated tag", full, later(func(m *market.Preconfirmation) { copy(m.Payee[:], valid) }, firstBuyer), true},
	}
}

func testReadersAndContractAgreeOnRuns(t *testing.T, p *promises) {
	for i := range p.runCases(1) {
		round := p.nextRound()
		c, m := p.runCases(round)[i], p.promise(round, nil, 0, nil)
		a := p.Messages().Pack(p.announce(firstBuyer, 0, round, p.buyers[0].From, "").Encode())[0]
		from := p.addBlock(p.Start(round)-1, payload.Transaction{Namespace: marketNamespace, Data: a})
		data := slices.Concat([]byte{1}, make([]byte, c.padding), c.before, m.Encode())
		h := p.addBlock(p.Start(round), payload.Transaction{Namespace: marketNamespace, Data: data})
		p.finish(round)
		record, err := p.prover.Read(t.Context(), p.key(round))
		must(t, err)
		contract, rollup := p.hasAnswer(m, []avs.Height{h}), p.countWithStream(round, from) == 1
		if contract != c.counts || rollup != c.counts || record.Counts(m) != c.counts {
			t.Errorf("%s: it counts for the contract: %t, for a rollup: %t, for the slasher: %t; want %t", c.name,
				contract, rollup, record.Counts(m), c.counts)
		}
	}
}

// Readers search all bytes of the marketplace's namespace. If the contract only accepted the transactions that the
// table counts, a leader could make a kept promise impossible to prove.
func testMessageCountsOutsideTheCountedTransactions(t *testing.T, p *promises) {
	round := p.nextRound()
	m := p.promise(round, nil, 0, nil)
	a := p.Messages().Pack(p.announce(firstBuyer, 0, round, p.buyers[0].From, "").Encode())[0]
	from := p.addBlock(p.Start(round)-1, payload.Transaction{Namespace: marketNamespace, Data: a})
	p.undercount = true
	h := p.addBlock(p.Start(round), payload.Transaction{Namespace: marketNamespace, Data: []byte{1}}, p.published(m)[0])
	p.finish(round)
	if contract, rollup := p.hasAnswer(m, []avs.Height{h}), p.countWithStream(round, from) == 1; !contract || !rollup {
		t.Errorf("it counts for the contract: %t, and for a rollup: %t", contract, rollup)
	}
}

// Anyone can put a preconfirmation at the end of a long run, in a block with many namespaces.
func testAnswerForLongestRunIsPaidByTheStake(t *testing.T, p *promises) {
	round, body := p.nextRound(), bytes.Repeat([]byte{1}, market.MaxRunBytes/market.MaxRun-market.PreconfirmationHead)
	var last *market.Preconfirmation
	var run []*market.Preconfirmation
	for range market.MaxRun {
		last = p.promise(round, last, 0, body)
		run = append(run, last)
	}
	txs := p.published(run...)
	for i := range market.MaxNamespaces - 1 {
		txs = append(txs, payload.Transaction{Namespace: avs.NamespaceID(0x0101010101010101 + i), Data: []byte{1}})
	}
	p.addBlock(p.Start(round), txs...)
	p.finish(round)
	p.send(p.buyers[1])(p.prover.Challenge(t.Context(), last, last.Number))
	record, err := p.prover.Read(t.Context(), p.key(round))
	must(t, err)
	call, _, err := p.prover.Answer(t.Context(), record, last.Number)
	gas := p.send(p.buyers[2])(call, err)
	if limit, err := p.AnswerGas(t.Context(), 4); err != nil || gas > limit.Uint64() {
		t.Errorf("the answer needs %d gas, and the stake pays for %v (%v)", gas, limit, err)
	}
	t.Logf("gas: answer for the longest run: %d, with %d bytes", gas, len(call.Data))
}
