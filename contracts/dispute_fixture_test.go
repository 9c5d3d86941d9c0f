package contracts_test

import (
	"bytes"
	"context"
	"errors"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/marketplace/dispute"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

const coverGwei = 1e6

var (
	promisee    = common.Address{0xab, 0xcd}
	errChainEnd = errors.New("the test's chain has no further block")
)

// promises is a marketplace next to a sequencer chain with one long epoch. The first buyer is the preconfer. It
// implements dispute.Sequencer.
type promises struct {
	*sale
	c        *chain
	prover   *dispute.Prover
	payloads map[avs.Height]*dispute.Payload
	// undercount makes the table of each new block count only one transaction in its first namespace.
	undercount bool
}

func TestDisputes(t *testing.T) {
	testsize.Slow(t)
	runDisputes(t, bindings.MarketplaceMetaData, []disputeCase{
		{"ContradictionCostsHalfTheBond", testContradictionCostsHalfTheBond},
		{"ChallengePaysOnlyForMessagesThatWereLate", testChallengePaysOnlyForMessagesThatWereLate},
		{"AnswerFitsIntoTransactionsDespiteSpam", testAnswerFitsIntoTransactionsDespiteSpam},
		{"AnswerAcceptsCertificateInParts", testAnswerAcceptsCertificateInParts},
		{"AnswerRejectsHeadThatRepeatsTheTag", testAnswerRejectsHeadThatRepeatsTheTag},
		{"ReadersAndContractAgreeOnWhatCounts", testReadersAndContractAgreeOnWhatCounts},
		{"WatcherAnswersFalseChallenge", testWatcherAnswersFalseChallenge},
		{"WatcherClaimsCoverOfWithheldPromiseAcrossRestarts", testWatcherClaimsCoverOfWithheldPromiseAcrossRestarts},
		{"WatcherLimitsSumOfItsStakes", testWatcherLimitsSumOfItsStakes},
		{"WatcherAnswersChallengeThatSeemedClosed", testWatcherAnswersChallengeThatSeemedClosed},
		{"WatcherReportsContradictionAndPaysOnlyItsVictim", testWatcherReportsContradictionAndPaysOnlyItsVictim},
		{"ChallengeContinuesAfterLightClientIsReplaced", testChallengeContinuesAfterLightClientIsReplaced},
	})
}

func TestDisputesInPaddedMarketplace(t *testing.T) {
	runDisputes(t, bindings.PaddedMarketplaceMetaData, []disputeCase{
		{"ReadersAndContractAgreeOnRuns", testReadersAndContractAgreeOnRuns},
		{"MessageCountsOutsideTheCountedTransactions", testMessageCountsOutsideTheCountedTransactions},
		{"ReadersAndContractAgreeOnWhatCounts", testReadersAndContractAgreeOnWhatCounts},
		{"AnswerFitsIntoTransactionsDespiteSpam", testAnswerFitsIntoTransactionsDespiteSpam},
		{"AnswerForLongestRunIsPaidByTheStake", testAnswerForLongestRunIsPaidByTheStake},
		{"ChallengePaysOnlyForMessagesThatWereLate", testChallengePaysOnlyForMessagesThatWereLate},
		{"WatcherAnswersFalseChallenge", testWatcherAnswersFalseChallenge},
		{"WatcherClaimsCoverOfWithheldPromise", testWatcherClaimsCoverOfWithheldPromiseAcrossRestarts},
		{"WatcherReportsContradiction", testWatcherReportsContradictionAndPaysOnlyItsVictim},
	})
}

type disputeCase struct {
	name string
	run  func(*testing.T, *promises)
}

// runDisputes lets the cases share the two chains, which take long to set up. Each one has its own marketplace.
func runDisputes(t *testing.T, contract *bind.MetaData, cases []disputeCase) {
	short := params
	t.Cleanup(func() { params = short })
	params.EpochBlocks = 16_384
	w, c := startedChainOf(t, withoutSlashing(600), 100, 100, 100, 100)
	for _, test := range cases {
		t.Run(test.name, func(t *testing.T) {
			w.t = t
			p := &promises{sale: w.deploySale(contract, 300), c: c, payloads: map[avs.Height]*dispute.Payload{}}
			p.prover = &dispute.Prover{Contract: p.Contract, L1: w.client, Sequencer: p}
			test.run(t, p)
		})
	}
}

// nextRound returns a round that begins after the last block of both chains.
func (p *promises) nextRound() uint64 {
	return p.RoundAt(max(p.w.latest().Time, p.c.blocks[len(p.c.blocks)-1].Header.TimestampMs/1000)) + 2
}

func (p *promises) key(round uint64) dispute.Key {
	return dispute.Key{Preconfer: p.buyers[0].From, Round: round}
}

// promise signs the preconfirmation that follows parent, or the first one of a round if parent is nil.
func (p *promises) promise(round uint64, parent *market.Preconfirmation, second uint8,
	body []byte) *market.Preconfirmation {
	m := &market.Preconfirmation{Round: round, Second: second, Payee: avs.Address(promisee), CoverGwei: coverGwei,
		Body: avs.Keccak(body), Data: body}
	if parent != nil {
		m.Number, m.Parent = parent.Number+1, parent.Digest(p.Domain)
	}
	m.Signature = p.w.signWith(firstBuyer, m.Digest(p.Domain))
	return m
}

func (p *promises) published(messages ...*market.Preconfirmation) (txs []payload.Transaction) {
	var encoded [][]byte
	for _, m := range messages {
		encoded = append(encoded, m.Encode())
	}
	for _, piece := range p.Messages().Pack(encoded...) {
		txs = append(txs, payload.Transaction{Namespace: marketNamespace, Data: piece})
	}
	return txs
}

// addBlock appends a block. Its timestamp is the given second, unless the previous block's is later.
func (p *promises) addBlock(second uint64, txs ...payload.Transaction) avs.Height {
	c, t := p.c, p.w.t
	last := &c.blocks[len(c.blocks)-1]
	b := avs.Words{Slot: last.Slot, Height: last.Height + 1, Parent: last.Hash(), Justify: last.Slot,
		Header: avs.Header{L1: last.Header.L1, TimestampMs: max(second*1000, last.Header.TimestampMs),
			TreeRoot: c.tree.Root(), Payload: savoiardi.EmptyCommitment}}
	if b.Slot.View++; len(txs) == 0 {
		return c.add(b).Height
	}
	raw, table, err := payload.Build(txs, 1<<23)
	if must(t, err); p.undercount {
		table[0].Count = 1
	}
	code, err := savoiardi.NewParams(c.table.Weights())
	must(t, err)
	encoder, err := savoiardi.NewEncoder(code)
	must(t, err)
	claim, err := encoder.Encode(raw, payload.HashTable(table), code.KeepNone())
	must(t, err)
	b.Header.Payload, b.Header.PayloadSize = claim.Commitment, claim.Size
	p.payloads[b.Height] = &dispute.Payload{Raw: raw, Table: table}
	return c.add(b).Height
}

// addLag appends the blocks after which a message of this second is late.
func (p *promises) addLag(second uint64) {
	for range market.Lag + 1 {
		p.addBlock(second + market.Grace)
	}
}

// finish appends the blocks that end a round, and posts a checkpoint.
func (p *promises) finish(round uint64) {
	p.addLag(p.Start(round + 1))
	p.addBlock(0)
	tx, err := p.w.post(p.c.commit())
	p.w.sent("checkpoint", tx, err)
}

func (p *promises) Height(context.Context) (avs.Height, error) {
	return avs.Height(len(p.c.blocks) - 1), nil
}

func (p *promises) Block(_ context.Context, h avs.Height) (*client.Namespace, error) {
	b := &client.Namespace{Height: h, TimestampMs: p.c.blocks[h].Header.TimestampMs}
	if data := p.payloads[h]; data != nil {
		start, end, _ := payload.Find(data.Table, marketNamespace)
		b.Bytes, b.Namespaces = bytes.Clone(data.Raw[start:end]), len(data.Table)
	}
	return b, nil
}

func (p *promises) Follow(ctx context.Context, from avs.Height, deliver func(*client.Namespace) error) error {
	for h := from; int(h) < len(p.c.blocks); h++ {
		b, _ := p.Block(ctx, h)
		if err := deliver(b); err != nil {
			return err
		}
	}
	return errChainEnd
}

func (p *promises) Header(_ context.Context, h avs.Height) (*avs.Words, error) {
	return &p.c.blocks[h], nil
}

func (p *promises) Path(_ context.Context, h, anchor avs.Height) ([]avs.Hash, error) {
	return avs.TreeProof(p.c.leaves[:anchor], uint64(h)), nil
}

func (p *promises) Table(context.Context, avs.Epoch) (*committee.Committee, error) {
	return p.c.table, nil
}

// Payload certifies a payload with the fewest signers that suffice.
func (p *promises) Payload(_ context.Context, h avs.Height) (*dispute.Payload, error) {
	var absent []avs.OperatorIndex
	for i := range avs.OperatorIndex(p.c.table.N()) {
		if i%3 != 0 {
			absent = append(absent, i)
		}
	}
	data := *p.payloads[h]
	data.Sound.Signers, data.Sound.Sig = p.c.sign(p.c.table, avs.Availability{Payload: p.c.blocks[h].Header.Payload},
		absent...)
	return &data, nil
}

func (p *promises) Rotate() {}
