package contracts_test

import (
	"math/big"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// These tests show the risks that docs/markets describes. If one fails, update the manual.

func testVouchersAreUnsecuredUntilRedeemed(t *testing.T, w *fixture) {
	_, tx, vouchers, err := bindings.DeployVouchers(w.owner, w.client, 1e6)
	w.sent("deploy", tx, err)
	payer, payee := signer(t, w.l1, firstBuyer), common.Address{0xad}
	tx, err = vouchers.Deposit(paying(payer, big.NewInt(1000)))
	w.sent("deposit", tx, err)
	tx, err = w.redeem(vouchers, payer.From, 1000)
	w.sent("redeem the payer's voucher to itself", tx, err)
	if _, err := w.redeem(vouchers, payee, 300); !revert.Is(revert.Explain(err), "NothingDue") {
		t.Fatalf("after the payer emptied its deposit without notice: %v", err)
	}
	tx, err = vouchers.Deposit(paying(payer, big.NewInt(1000)))
	w.sent("deposit again", tx, err)
	tx, err = w.redeem(vouchers, payee, 300)
	w.sent("redeem from the later deposit", tx, err)
}

// The builder controls the proposer of the second block.
func TestEscrowFeesAreUnsecuredUntilSettled(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	escrow := c.deployEscrow(1e6)
	tx, err := escrow.Deposit(paying(escrow.builder, gwei(100)), escrow.builder.From)
	w.sent("deposit", tx, err)
	owed, owedSig := c.sell(50, 70)
	own, ownSig := c.sell(50, 100)
	c.next()
	c.next()
	tx, err = w.post(c.commit())
	w.sent("checkpoint", tx, err)
	tx, err = escrow.settle(own, own.Header.Proposer, ownSig)
	w.sent("settle the later fee", tx, err)
	tx, err = escrow.Collect(c.operator(own.Header.Proposer).TransactOpts, escrow.builder.From)
	w.sent("collect without notice", tx, err)
	tx, err = escrow.settle(owed, owed.Header.Proposer, owedSig)
	w.wantRevert("NotCovered", tx, err)
}
