package contracts_test

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/marketplace/dispute"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

func testContradictionCostsHalfTheBond(t *testing.T, p *promises) {
	reporter, round := p.buyers[1], p.nextRound()
	zero := p.promise(round, nil, 0, nil)
	one, other := p.promise(round, zero, 0, []byte("one")), p.promise(round, zero, 1, []byte("other"))
	two := p.promise(round, one, 1, nil)
	for _, honest := range [][2]*market.Preconfirmation{{zero, one}, {one, two}, {zero, two}, {one, one}, {two, one}} {
		p.reject(reporter, "NoContradiction")(p.Contradict(honest[0], honest[1]))
		if dispute.Contradiction(p.Messages(), honest[0], honest[1]) != nil {
			t.Errorf("numbers %d and %d of one chain are reported", honest[0].Number, honest[1].Number)
		}
	}
	p.reject(reporter, "DifferentChains")(p.Contradict(zero, p.promise(round+1, nil, 0, nil)))
	p.reject(reporter, "NotBroken")(p.Compensate(two))
	pair := dispute.Contradiction(p.Messages(), two, other)
	contradict := p.send(reporter)(p.Contradict(pair[0], pair[1]))
	compensate := p.send(reporter)(p.Compensate(two))
	p.reject(reporter, "AlreadyPaid")(p.Compensate(two))
	p.reject(reporter, "NotBroken")(p.Compensate(one))
	p.send(reporter)(p.Contradict(other, one)) // It breaks an earlier number, but does not halve the bond again.
	p.send(reporter)(p.Compensate(one))
	p.reject(reporter, "NotBroken")(p.Compensate(zero))

	const bond, covers = bondGwei * 1e9, 2 * coverGwei * 1e9
	burned, err := p.Burned(t.Context(), nil)
	if must(t, err); p.owed(promisee) != covers || p.owed(reporter.From) != bond/100 ||
		burned.Int64() != bond*49/100+covers {
		t.Errorf("the user is owed %d, the reporter %d, and %v are burned", p.owed(promisee), p.owed(reporter.From),
			burned)
	}
	p.wantBalanced(promisee)
	t.Logf("gas: contradict %d, compensate %d", contradict, compensate)
}

// answer encodes the answer that claims that a message is in a block, whether or not that is in time.
func (p *promises) answer(m *market.Preconfirmation, h avs.Height) (poster.Call, error) {
	return p.Answer(p.delivery(m, h))
}

func (p *promises) delivery(m *market.Preconfirmation, h avs.Height) *bindings.PreconfirmationsDelivery {
	b, _ := p.Block(p.w.t.Context(), h)
	at := &dispute.Location{Height: h, Offset: bytes.Index(b.Bytes, m.Encode()), Length: len(m.Encode())}
	if p.Padded { // Start at the last padding before the message, or where the padding should be.
		from := bytes.LastIndex(b.Bytes[:at.Offset], make([]byte, market.Padding))
		if from < 0 {
			from = max(0, at.Offset-market.Padding)
		}
		at.Offset, at.Length = from, at.Offset+at.Length-from
	}
	d, _, err := p.prover.Delivery(p.w.t.Context(), m, at)
	must(p.w.t, err)
	return d
}

func testChallengePaysOnlyForMessagesThatWereLate(t *testing.T, p *promises) {
	ctx, challenger, answerer, round := t.Context(), p.buyers[1], p.buyers[2], p.nextRound()
	zero := p.promise(round, nil, 0, []byte("kept"))
	withheld := p.promise(round, zero, 0, []byte("withheld"))
	promised := p.promise(round, withheld, 0, []byte("promised"))
	first := p.addBlock(p.Start(round), p.published(zero, promised)...)
	p.addLag(p.Start(round))
	late := p.addBlock(0, p.published(withheld)...)
	if _, err := p.prover.Challenge(ctx, promised, 1); !errors.Is(err, dispute.ErrNotCheckpointed) {
		t.Fatalf("a challenge before the checkpoint: %v", err)
	}
	p.finish(round)

	call, err := p.prover.Challenge(ctx, promised, 0)
	stake := call.Value.Int64()
	p.reject(challenger, "StakeTooLow")(poster.Call{To: call.To, Data: call.Data, Value: common.Big1}, err)
	p.reject(challenger, "NothingPromised")(p.prover.Challenge(ctx, promised, 3))
	p.send(challenger)(call, err)
	p.reject(challenger, "AlreadyChallenged")(call, err)
	forged := p.delivery(zero, first)
	forged.Sound.Sigma = p.delivery(withheld, late).Sound.Sigma
	p.reject(answerer, "InvalidSignature")(p.Answer(forged))
	forged = p.delivery(zero, first)
	forged.Opening.Covered[0] ^= 1
	p.reject(answerer, "NotUnderCommitment")(p.Answer(forged))
	answer := p.send(answerer)(p.answer(zero, first))

	challenge := p.send(challenger)(p.prover.Challenge(ctx, promised, 1))
	p.reject(answerer, "NotInTime")(p.answer(withheld, late))
	p.reject(answerer, "NotChallenged")(p.answer(promised, first))
	at := position(p.key(round), 1)
	p.reject(challenger, "ChallengeRuns")(p.Expire(at))
	must(t, p.w.l1.Skip(2*disputeSeconds*time.Second))
	p.reject(challenger, "ChallengeTooLate")(p.prover.Challenge(ctx, promised, 2))
	p.reject(challenger, "NotChallenged")(p.Expire(position(p.key(round), 0)))
	expire := p.send(p.w.owner)(p.Expire(at))
	p.reject(challenger, "NotBroken")(p.Compensate(zero))
	p.send(p.w.owner)(p.Compensate(promised))
	if p.owed(promisee) != coverGwei*1e9 || p.owed(answerer.From) != stake || p.owed(challenger.From) == 0 {
		t.Errorf("the user is owed %d, the answerer %d, and the challenger %d", p.owed(promisee), p.owed(answerer.From),
			p.owed(challenger.From))
	}
	p.wantBalanced(promisee)
	t.Logf("gas: challenge %d, answer %d, expire %d", challenge, answer, expire)
}

func testChallengeContinuesAfterLightClientIsReplaced(t *testing.T, p *promises) {
	w, round := p.w, p.nextRound()
	kept := p.promise(round, nil, 0, []byte("kept"))
	h := p.addBlock(p.Start(round), p.published(kept)...)
	p.finish(round)
	p.send(p.buyers[1])(p.prover.Challenge(t.Context(), kept, 0))
	previous := w.nextLightClient("")
	tx, err := w.light.TakeOver(w.owner, previous, 1)
	w.sent("take over", tx, err)
	w.announceLightClient()
	must(t, w.l1.Skip((disputeSeconds+1)*time.Second))
	p.send(p.buyers[1])(p.Expire(position(p.key(round), 0)))
	p.reject(p.buyers[1], "NotBroken")(p.Compensate(kept))
	p.reject(p.buyers[1], "ChallengeRuns")(p.Expire(position(p.key(round), 0)))

	p.addLag(0) // The answer's anchor is a block that only the successor knows.
	tx, err = w.post(p.c.commit())
	w.sent("checkpoint", tx, err)
	p.send(p.buyers[2])(p.answer(kept, h))
	p.wantBalanced()
}

// Anyone can fill the marketplace's namespace, or the table of namespaces.
func testAnswerFitsIntoTransactionsDespiteSpam(t *testing.T, p *promises) {
	for _, c := range []struct{ body, spam, namespaces int }{{120, 1 << 20, 0}, {market.MaxBody, 1 << 20, 0},
		{market.MaxBody, 1 << 20, market.MaxNamespaces - 1}} {
		round := p.nextRound()
		m := p.promise(round, nil, 0, bytes.Repeat([]byte{1}, c.body))
		txs := append([]payload.Transaction{{Namespace: marketNamespace, Data: bytes.Repeat([]byte{1}, c.spam)}},
			p.published(m)...)
		for i := range c.namespaces {
			txs = append(txs, payload.Transaction{Namespace: avs.NamespaceID(0x0101010101010101 + i), Data: []byte{1}})
		}
		p.addBlock(p.Start(round), txs...)
		p.finish(round)
		p.send(p.buyers[1])(p.prover.Challenge(t.Context(), m, 0))
		record, err := p.prover.Read(t.Context(), p.key(round))
		must(t, err)
		call, parts, err := p.prover.Answer(t.Context(), record, 0)
		gas := p.send(p.buyers[2])(call, err)
		if limit, err := p.AnswerGas(t.Context(), 4); len(parts) > 0 || err != nil || gas > limit.Uint64() {
			t.Errorf("the answer needs %d parts and %d gas, and the stake pays for %v (%v)",
				len(parts), gas, limit, err)
		}
		t.Logf("gas: answer for %+v: %d, with %d bytes", c, gas, len(call.Data))
	}
}

func testAnswerAcceptsCertificateInParts(t *testing.T, p *promises) {
	round := p.nextRound()
	m := p.promise(round, nil, 0, nil)
	h := p.addBlock(p.Start(round), p.published(m)...)
	p.finish(round)
	p.send(p.buyers[1])(p.prover.Challenge(t.Context(), m, 0))
	d := p.delivery(m, h)
	short, parts := calldata.Split(p.c.table, d.Sound)
	d.Sound = short
	p.reject(p.buyers[2], "SegmentNotRecorded")(p.Answer(d))
	contract, err := bindings.NewMarketplaceCaller(p.Address, p.w.client)
	must(t, err)
	verifier, err := contract.VERIFIER(p.w.call())
	must(t, err)
	data, err := parts[0].Pack()
	p.send(p.buyers[2])(poster.Call{To: &verifier, Data: data}, err)
	p.send(p.buyers[2])(p.Answer(d))
}

// Readers skip such a message, so it must not count as delivered. The tag may occur in the body.
func testAnswerRejectsHeadThatRepeatsTheTag(t *testing.T, p *promises) {
	round := p.nextRound()
	inBody := p.promise(round, nil, 0, p.promise(round, nil, 0, nil).Encode()[:16])
	inPayee, inSignature := *inBody, *inBody
	copy(inPayee.Payee[:], inBody.Data)
	inPayee.Signature = p.w.signWith(firstBuyer, inPayee.Digest(p.Domain))
	copy(inSignature.Signature[len(inSignature.Signature)-16:], inBody.Data)
	h := p.addBlock(p.Start(round), p.published(&inPayee, &inSignature, inBody)...)
	p.finish(round)
	p.send(p.buyers[1])(p.prover.Challenge(t.Context(), &inPayee, 0))
	p.reject(p.buyers[2], "MalformedPreconfirmation")(p.answer(&inPayee, h))
	p.reject(p.buyers[2], "MalformedPreconfirmation")(p.answer(&inSignature, h))
	p.send(p.buyers[2])(p.answer(inBody, h))
}

// A rollup node counts a preconfirmation exactly if the contract accepts an answer for it and for all earlier ones.
func testReadersAndContractAgreeOnWhatCounts(t *testing.T, p *promises) {
	kept, broken := 0, 0
	for seed := range uint64(testsize.Choose(16, 4)) {
		round, from := p.nextRound(), avs.Height(len(p.c.blocks))
		messages, where := p.publishRandomly(rand.New(rand.NewPCG(seed, 1)), round)
		p.finish(round)
		answerable := 0
		for answerable < len(messages) && p.hasAnswer(messages[answerable], where[uint32(answerable)]) {
			answerable++
		}
		record, err := p.prover.Read(t.Context(), p.key(round))
		must(t, err)
		if read := p.countWithStream(round, from); read != answerable || int(record.Counted()) != answerable {
			t.Fatalf("seed %d: the contract counts %d, a rollup %d, and the slasher %d", seed, answerable, read,
				record.Counted())
		}
		if kept += answerable; answerable < len(messages)-1 {
			broken++
		}
	}
	if kept == 0 || broken == 0 {
		t.Errorf("%d preconfirmations counted and %d rounds broke, so the test compared too little", kept, broken)
	}
}

// hasAnswer reports whether one of the blocks answers a challenge of the message.
func (p *promises) hasAnswer(m *market.Preconfirmation, heights []avs.Height) bool {
	for _, h := range heights {
		call, err := p.answer(m, h)
		must(p.w.t, err)
		_, err = p.w.client.CallContract(p.w.t.Context(), ethereum.CallMsg{To: call.To, Data: call.Data}, nil)
		if revert.Is(revert.Explain(err), "NotChallenged") { // This is the last check of an answer.
			return true
		}
	}
	return false
}

// publishRandomly signs a whole round, and includes each message early, late, twice or inside other bytes.
func (p *promises) publishRandomly(random *rand.Rand, round uint64) ([]*market.Preconfirmation,
	map[uint32][]avs.Height) {
	messages := []*market.Preconfirmation{p.promise(round, nil, 0, nil)}
	for last := messages[0]; last.Second < p.Round; messages = append(messages, last) {
		last = p.promise(round, last, last.Second+uint8(min(1, random.IntN(4))), make([]byte, random.IntN(2000)))
	}
	const perSecond, early = 4, 2
	delays := []int{-early, 0, 0, 0, 3, 20, 36, 37, 38, 39, 40}
	due, where := map[int][]*market.Preconfirmation{}, map[uint32][]avs.Height{}
	for _, m := range messages {
		for range 1 + random.IntN(2) {
			at := early + perSecond*int(m.Second) + delays[random.IntN(len(delays))]
			due[at] = append(due[at], m)
		}
	}
	a := p.Messages().Pack(p.announce(firstBuyer, 0, round, p.buyers[0].From, "").Encode())[0]
	p.addBlock(p.Start(round)-1, payload.Transaction{Namespace: marketNamespace, Data: a})
	for i := range 96 {
		second, txs := p.Start(round)-1+uint64(i+perSecond-early)/perSecond, p.published(due[i]...)
		if random.IntN(200) == 0 {
			second += 12 // A leader advances the timestamp.
		}
		for k := range txs {
			txs[k].Data = append(make([]byte, random.IntN(3)), txs[k].Data...)
		}
		h := p.addBlock(second, txs...)
		for _, m := range due[i] {
			where[m.Number] = append(where[m.Number], h)
		}
	}
	return messages, where
}

// countWithStream returns how many preconfirmations of a round a rollup node executes.
func (p *promises) countWithStream(round uint64, from avs.Height) (count int) {
	s := market.NewStream(p.Messages(), func(uint64, uint64) (market.Holding, error) {
		return market.Holding{Holder: avs.Address(p.buyers[0].From)}, nil
	})
	for h := from; int(h) < len(p.c.blocks); h++ {
		b, _ := p.Block(p.w.t.Context(), h)
		must(p.w.t, s.Next(market.Block{Second: b.TimestampMs / 1000, Bytes: b.Bytes}))
	}
	for _, m := range s.Round(round).Final() {
		if m.Second < p.Round {
			count++
		}
	}
	return count
}
