package poster

import (
	"bytes"
	"errors"
	"math/big"
	"os"
	"path/filepath"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
)

func wei(v int64) *hexutil.Big { return (*hexutil.Big)(big.NewInt(v)) }

func sample() *journal {
	return &journal{
		ChainID: 31337, Account: common.Address{1},
		Queue: []Job{{ID: common.Hash{1}, To: common.Address{2}, Data: []byte{3}, Deeds: 7}},
		Nonces: []*nonceEntry{{Nonce: 4, Job: Job{ID: common.Hash{5}, Lane: "checkpoint", To: common.Address{2}},
			Gas: 9,
			Attempts: []attempt{{Tx: common.Hash{6}, Job: common.Hash{5}, Tip: wei(1), Cap: wei(2), SentAt: 3,
				Raw: []byte{1}}}}},
		Outcomes: []Outcome{{ID: common.Hash{8}, State: Confirmed, GasPrice: wei(5)}},
	}
}

func TestDecodeJournalRejectsCorruption(t *testing.T) {
	good, err := encodeJournal(sample())
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "posts.json")
	for name, bad := range map[string][]byte{
		"empty": {}, "torn": good[:len(good)-1], "tail": append(bytes.Clone(good), 'x'), "flipped": bytes.Replace(good,
			[]byte("31337"), []byte("31338"), 1),
	} {
		if err := os.WriteFile(path, bad, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := loadJournal(file(path)); !errors.Is(err, ErrJournal) {
			t.Errorf("%s: read as %v", name, err)
		}
	}
}

func FuzzJournal(f *testing.F) {
	good, err := encodeJournal(sample())
	if err != nil {
		f.Fatal(err)
	}
	f.Add(good)
	f.Add([]byte(journalHeader + "00000000\n{}"))
	f.Fuzz(func(t *testing.T, b []byte) {
		j, err := decodeJournal(b)
		if err != nil {
			return
		}
		again, err := encodeJournal(j)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := decodeJournal(again); err != nil {
			t.Fatalf("own bytes refused: %v", err)
		}
	})
}

func TestRaiseAddsAtLeastTenPercent(t *testing.T) {
	for _, v := range []int64{0, 1, 9, 10, 11, 1e9, 123456789} {
		is := raise(big.NewInt(v))
		if new(big.Int).Mul(is, big.NewInt(10)).Cmp(big.NewInt(v*11)) < 0 || is.Cmp(big.NewInt(v)) <= 0 {
			t.Errorf("raise(%d) = %d", v, is)
		}
	}
}
