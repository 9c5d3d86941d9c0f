package vouchers

import (
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

// In each recording, a user paid a builder 15 gwei, and the builder paid an operator 14 gwei.
func TestLedgerOfAReleaseKeepsItsTotals(t *testing.T) {
	t.Run("0.3.0", func(t *testing.T) { checkReleasedLedger(t, released.Storage) })
	t.Run("0.4.0", func(t *testing.T) { checkReleasedLedger(t, released.Storage040) })
	t.Run("0.5.0", func(t *testing.T) { checkReleasedLedger(t, released.Storage050) })
}

func checkReleasedLedger(t *testing.T, scenario released.Scenario) {
	dir := scenario.Unpack(t, "vouchers")
	c := Contract{31337, types.Address(common.HexToAddress("0xedb30c57d66d3657f5d76d1b6f5c33bf09bf8b8d"))}
	received, err := ReadReceived(dir, c)
	if err != nil || len(received) != 1 {
		t.Fatalf("received %+v, %v", received, err)
	}
	r := received[0]
	if err := r.Voucher.Check(c, r.Payer, r.Payee); err != nil || r.TotalGwei != 15 || r.SpentGwei != 15 {
		t.Errorf("received %+v, %v", r, err)
	}
	signed, err := readRecords(dir, kindSigned, c)
	if err != nil || len(signed) != 1 || signed[0].Payer != r.Payee || signed[0].TotalGwei != 14 {
		t.Errorf("signed %+v, %v", signed, err)
	}
}
