package safe

import (
	"testing"

	"github.com/ethereum/go-ethereum/common"
)

// The expected value was computed separately, in JavaScript, by the algorithm of the Transaction Builder.
func TestChecksumMatchesTheTransactionBuilder(t *testing.T) {
	batch := Batch{Version: "1.0", ChainID: "1", CreatedAt: 1_700_000_000_000,
		Meta: Meta{Name: "ignored", Description: `set "a" <b> & c…`, TxBuilderVersion: "1.16.5",
			From: common.Address{1}},
		Transactions: []Tx{{To: common.Address{2}, Value: "3", Data: []byte{4}}}}
	sum, err := batch.Checksum()
	if err != nil || sum != common.HexToHash("0x1afe9cf115c7803bff01d2e367358ad1e1216821fbd1f0cbc2bf6a778daf8934") {
		t.Fatalf("got %v, %v", sum, err)
	}
}
