package pod

import (
	"context"
	"errors"
	"math/big"
	"os"
	"testing"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/enroll"
)

// accountState is a chain with one transaction's receipt and its sender's nonces.
type accountState struct {
	enroll.Chain
	receipt        *types.Receipt
	err            error
	mined, pending uint64
}

func (a accountState) TransactionReceipt(context.Context, common.Hash) (*types.Receipt, error) {
	return a.receipt, a.err
}

func (a accountState) NonceAt(context.Context, common.Address, *big.Int) (uint64, error) {
	return a.mined, nil
}

func (a accountState) PendingNonceAt(context.Context, common.Address) (uint64, error) {
	return a.pending, nil
}

// Version 0.2.0 wrote the files in testdata, with `espresso devnet` and `espresso operator pod stake`.
func TestHistoryHonorsAReleasedJournal(t *testing.T) {
	raw, err := os.ReadFile("testdata/deposit_data.json")
	entries, parseErr := beaconchain.ParseDeposits(raw)
	j, journalErr := readJournal("testdata/deposit_data.json.sent")
	if err := errors.Join(err, parseErr, journalErr); err != nil {
		t.Fatal(err)
	}
	tx := j.signed[0]
	from, err := types.Sender(types.LatestSignerForChainID(tx.ChainId()), tx)
	if err != nil {
		t.Fatal(err)
	}
	n, missing, succeeded := tx.Nonce(), ethereum.NotFound, &types.Receipt{Status: types.ReceiptStatusSuccessful}
	differentAmount := entries[0]
	differentAmount.Gwei++
	for name, c := range map[string]struct {
		chain                 accountState
		wallet                common.Address
		entry                 beaconchain.DepositEntry
		mined, unknown, fails bool
	}{
		"mined":             {accountState{receipt: succeeded}, from, entries[0], true, false, false},
		"different deposit": {accountState{receipt: succeeded}, from, differentAmount, false, false, false},
		"reverted":          {accountState{receipt: &types.Receipt{}}, from, entries[0], false, false, false},
		"never accepted":    {accountState{err: missing, mined: n, pending: n}, from, entries[0], false, false, false},
		"pending": {accountState{err: missing, mined: n, pending: n + 1}, from, entries[0],
			false, false, true},
		"nonce used": {accountState{err: missing, mined: n + 1}, from, entries[0], false, true, false},
		"RPC error":  {accountState{err: errors.New("timeout")}, from, entries[0], false, false, true},
		"different account": {accountState{err: missing, mined: n, pending: n}, common.Address{1}, entries[0],
			false, false, true},
	} {
		p := &Pod{chain: c.chain, cfg: Config{Wallet: enroll.Wallet{Address: c.wallet}}}
		h, err := p.history(t.Context(), j, &c.entry)
		if (h.mined != nil) != c.mined || (h.unknown != nil) != c.unknown || (err != nil) != c.fails {
			t.Errorf("%s: %+v, %v", name, h, err)
		}
	}
}
