package contracts_test

import (
	"math/big"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/market"
	avs "github.com/espresso-avs/espresso/core/types"
)

// paying returns a copy of the transaction options that sends this amount of ETH.
func paying(by *bind.TransactOpts, wei *big.Int) *bind.TransactOpts {
	opts := *by
	opts.Value = wei
	return &opts
}

func gwei(n uint64) *big.Int { return new(big.Int).Mul(new(big.Int).SetUint64(n), big.NewInt(1e9)) }

// sell adds a block whose payload a builder offered to its proposer.
func (c *chain) sell(builder int, fee uint64) (*avs.Words, []byte) {
	c.w.t.Helper()
	account := c.w.l1.Account(builder)
	b := *c.fork().next()
	b.Header.FeeAccount, b.Header.FeeGwei = avs.Address(account.Address), fee
	digest := market.OfferOf(&b, c.proposer(&b)).Digest(c.w.domain)
	sig, err := crypto.Sign(digest[:], account.Key)
	must(c.w.t, err)
	sig[64] += 27
	return c.add(b), sig
}

func (c *chain) proposer(w *avs.Words) avs.Address {
	return c.of(w.Slot.Epoch).Operator(w.Header.Proposer)
}

// feeEscrow is a BuilderEscrow for a test chain. Account 50 is the builder, and account 51 is unrelated.
type feeEscrow struct {
	*bindings.BuilderEscrow
	c                 *chain
	at                common.Address
	builder, stranger *bind.TransactOpts
}

func (c *chain) deployEscrow(notice int) *feeEscrow {
	c.w.t.Helper()
	w := c.w
	at, tx, escrow, err := bindings.DeployBuilderEscrow(w.owner, w.client, w.lightClientAt, w.avsAt, uint64(notice))
	w.sent("deploy escrow", tx, err)
	return &feeEscrow{escrow, c, at, signer(w.t, w.l1, 50), signer(w.t, w.l1, 51)}
}

// settle submits a block's fee for payment to an operator, with the proof that the block is final.
func (e *feeEscrow) settle(b *avs.Words, to avs.OperatorIndex, sig []byte) (*types.Transaction, error) {
	return e.settleRow(b, calldata.ProposerRow(e.c.of(b.Slot.Epoch), to), sig)
}

func (e *feeEscrow) settleRow(b *avs.Words, row bindings.BuilderEscrowSeat, sig []byte) (*types.Transaction, error) {
	c, w := e.c, e.c.w
	anchor := c.blocks[len(c.blocks)-2]
	proof := bindings.ILightClientBlockProof{Entry: big.NewInt(0), Anchor: calldata.Words(&anchor), Path: [][32]byte{}}
	if final, err := w.light.Finalized(w.call()); err == nil && final.BlockHash == anchor.Hash() {
		proof.Entry = entryOf(w.t, w, anchor.Hash())
	}
	for _, p := range avs.TreeProof(c.leaves[:anchor.Height], uint64(b.Height)) {
		proof.Path = append(proof.Path, p)
	}
	return e.Settle(e.stranger, calldata.Words(b), row, sig, proof)
}

// A builder's fee for a final block goes to the block's proposer exactly once, regardless of which account settles it.
func TestEscrowPaysFeesOfFinalBlocksOnce(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	const notice = 20
	escrow := c.deployEscrow(notice)
	tx, err := escrow.Deposit(paying(escrow.stranger, gwei(100)), escrow.builder.From)
	w.sent("deposit", tx, err)

	block, sig := c.sell(50, 70)
	second, secondSig := c.sell(50, 70)
	c.next()
	c.next()
	tx, err = escrow.settle(block, block.Header.Proposer, sig)
	w.wantRevert("NotFinal", tx, err)
	tx, err = w.post(c.commit())
	w.sent("checkpoint", tx, err)

	tx, err = escrow.settle(block, block.Header.Proposer, secondSig)
	w.wantRevert("NotOffered", tx, err)
	escrow.paysOnlyTheProposer(block)
	tx, err = escrow.settle(&c.blocks[0], 0, sig)
	w.wantRevert("NoFee", tx, err)
	tx, err = escrow.settle(block, block.Header.Proposer, sig)
	t.Logf("gas: settle a fee %d", w.sent("settle", tx, err).GasUsed)
	tx, err = escrow.settle(block, block.Header.Proposer, sig)
	w.wantRevert("AlreadySettled", tx, err)
	if got, err := escrow.Earned(w.call(), common.Address(c.proposer(block))); err != nil || got.Cmp(gwei(70)) != 0 {
		t.Fatalf("earned %v, %v", got, err)
	}

	escrow.coversFeesUntilItIsEmpty(notice, func() (*types.Transaction, error) {
		return escrow.settle(second, second.Header.Proposer, secondSig)
	})
	left, err := w.client.BalanceAt(t.Context(), escrow.at, nil)
	must(t, err)
	if left.Cmp(gwei(140)) != 0 { // Two fees have not been collected yet.
		t.Fatalf("the escrow holds %v", left)
	}
}

// paysOnlyTheProposer checks that a builder cannot redirect a fee by signing the same offer for another operator.
func (e *feeEscrow) paysOnlyTheProposer(block *avs.Words) {
	c, w := e.c, e.c.w
	w.t.Helper()
	friend := (block.Header.Proposer + 1) % 4
	digest := market.OfferOf(block, c.of(block.Slot.Epoch).Operator(friend)).Digest(w.domain)
	sig, err := crypto.Sign(digest[:], w.l1.Account(50).Key)
	must(w.t, err)
	sig[64] += 27
	tx, err := e.settle(block, friend, sig)
	w.wantRevert("NotTheProposer", tx, err)
	row := calldata.ProposerRow(c.of(block.Slot.Epoch), block.Header.Proposer)
	copy(row.Row.Member[4:24], e.builder.From[:])
	tx, err = e.settleRow(block, row, sig)
	w.wantRevert("NotTheProposer", tx, err)
}

// coversFeesUntilItIsEmpty checks that a fee that exceeds the builder's escrow can be settled after a deposit, and that
// funds announced for withdrawal still pay fees until they are withdrawn.
func (e *feeEscrow) coversFeesUntilItIsEmpty(notice int, settle func() (*types.Transaction, error)) {
	w := e.c.w
	w.t.Helper()
	tx, err := settle()
	w.wantRevert("NotCovered", tx, err)
	tx, err = e.Deposit(paying(e.builder, gwei(50)), e.builder.From)
	w.sent("deposit again", tx, err)
	tx, err = e.Leave(e.builder, gwei(80))
	w.sent("leave", tx, err)
	if got, err := e.Available(w.call(), e.builder.From); err != nil || got.Sign() != 0 {
		w.t.Fatalf("available %v, %v, while everything leaves", got, err)
	}
	tx, err = e.Withdraw(e.builder, e.builder.From)
	w.wantRevert("NoticeRuns", tx, err)
	tx, err = settle()
	w.sent("settle the second", tx, err)
	must(w.t, w.l1.Mine(notice))
	tx, err = e.Withdraw(e.builder, e.builder.From)
	w.sent("withdraw", tx, err)
}

// orderingSale is a rollup that sells the right to order its namespace.
type orderingSale struct {
	*bindings.SequencingMarket
	w      *fixture
	at     common.Address
	rollup *bind.TransactOpts
}

// soldNamespace is the namespace whose ordering right is for sale.
const soldNamespace = 7

func (s *orderingSale) bid(by *bind.TransactOpts, period uint64, wei int64) (*types.Transaction, error) {
	return s.Bid(paying(by, big.NewInt(wei)), s.rollup.From, soldNamespace, period)
}

func (s *orderingSale) wantHolder(period uint64, want common.Address) {
	s.w.t.Helper()
	if got, err := s.Holder(s.w.call(), s.rollup.From, soldNamespace, period); err != nil || got != want {
		s.w.t.Fatalf("holder %s, %v, want %s", got, err, want)
	}
}

// The highest bid before an auction period begins wins that period. The other bidders are refunded in full, and the
// rollup is paid.
func TestMarketAwardsPeriodToHighestBid(t *testing.T) {
	w := newFixture(t, 1)
	const periodBlocks = 50
	at, tx, deployed, err := bindings.DeploySequencingMarket(w.owner, w.client, periodBlocks)
	w.sent("deploy market", tx, err)
	sale := &orderingSale{deployed, w, at, signer(t, w.l1, 50)}
	alice, bob, payee := signer(t, w.l1, 51), signer(t, w.l1, 52), common.Address{0xfe, 1}
	now, err := sale.Current(w.call())
	must(t, err)
	next := now + 1
	sale.auction(now, payee, alice, bob)

	sale.wantHolder(next, common.Address{})
	tx, err = sale.Collect(bob, sale.rollup.From, soldNamespace, next)
	w.wantRevert("TooEarly", tx, err)
	must(t, w.l1.Mine(periodBlocks))
	sale.wantHolder(next, alice.From)
	tx, err = sale.bid(bob, next, 1e9)
	w.wantRevert("Closed", tx, err)
	for _, by := range []*bind.TransactOpts{alice, bob} {
		tx, err = sale.Withdraw(by, by.From)
		w.sent("withdraw what was outbid", tx, err)
	}
	tx, err = sale.Collect(bob, sale.rollup.From, soldNamespace, next)
	w.sent("collect", tx, err)
	tx, err = sale.Collect(bob, sale.rollup.From, soldNamespace, next)
	w.wantRevert("NothingToWithdraw", tx, err)
	paid, err := w.client.BalanceAt(t.Context(), payee, nil)
	must(t, err)
	left, err := w.client.BalanceAt(t.Context(), at, nil)
	must(t, err)
	if paid.Int64() != 2000 || left.Sign() != 0 {
		t.Fatalf("the rollup got %v wei, %v are left", paid, left)
	}
}

// auction offers the right to order the namespace, and places bids for the auction period after now. Alice's bid of
// 2,000 wei is the highest.
func (s *orderingSale) auction(now uint64, payee common.Address, alice, bob *bind.TransactOpts) {
	s.w.t.Helper()
	w, next := s.w, now+1
	tx, err := s.bid(alice, next, 1000)
	w.wantRevert("NotForSale", tx, err)
	tx, err = s.Offer(s.rollup, soldNamespace, payee, big.NewInt(1000))
	w.sent("offer", tx, err)
	tx, err = s.bid(alice, now, 1000)
	w.wantRevert("Closed", tx, err)
	tx, err = s.bid(alice, now+9, 1000)
	w.wantRevert("TooEarly", tx, err)
	tx, err = s.bid(alice, next, 999)
	w.wantRevert("BidTooLow", tx, err)
	tx, err = s.bid(alice, next, 1000)
	w.sent("bid", tx, err)
	tx, err = s.bid(bob, next, 1050)
	w.wantRevert("BidTooLow", tx, err)
	tx, err = s.bid(bob, next, 1051)
	w.sent("higher bid", tx, err)
	// Ending the sale of ordering rights does not affect auction periods that have a bid.
	tx, err = s.Offer(s.rollup, soldNamespace, common.Address{}, big.NewInt(0))
	w.sent("end of the sale", tx, err)
	tx, err = s.bid(alice, next, 2000)
	w.sent("highest bid", tx, err)
}

// The proceeds must not be locked if the payee cannot receive ETH.
func TestMarketPaysSellerIfPayeeRejectsETH(t *testing.T) {
	w := newFixture(t, 1)
	at, tx, sale, err := bindings.DeploySequencingMarket(w.owner, w.client, 50)
	w.sent("deploy market", tx, err)
	rollup := signer(t, w.l1, 50)
	tx, err = sale.Offer(rollup, 7, w.tokensAt[0], big.NewInt(1000))
	w.sent("offer", tx, err)
	now, err := sale.Current(w.call())
	must(t, err)
	tx, err = sale.Bid(paying(signer(t, w.l1, 51), big.NewInt(1000)), rollup.From, 7, now+1)
	w.sent("bid", tx, err)
	must(t, w.l1.Mine(50))
	tx, err = sale.Collect(w.owner, rollup.From, 7, now+1)
	w.sent("collect", tx, err)
	if due, err := sale.Refunds(w.call(), rollup.From); err != nil || due.Int64() != 1000 {
		t.Fatalf("the seller may withdraw %v, %v", due, err)
	}
	tx, err = sale.Withdraw(rollup, common.Address{0xfe})
	w.sent("withdraw", tx, err)
	if left, err := w.client.BalanceAt(t.Context(), at, nil); err != nil || left.Sign() != 0 {
		t.Fatalf("%v wei are left, %v", left, err)
	}
}
