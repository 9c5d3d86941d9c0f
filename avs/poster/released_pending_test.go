package poster

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/internal/testutil/released"
)

func TestReleasedJournalsKeepTheirPendingTransactions(t *testing.T) {
	for path, want := range map[string]string{
		filepath.Join(released.Fork.Unpack(t, "open"), "posts.json"):     "0xca4861edefa79554",
		filepath.Join(released.Storage.Unpack(t, "."), "pending.json"):   "0x80a4f1eaa5d686e0",
		filepath.Join(released.Encrypted.Unpack(t, "."), "pending.json"): "0x15e71ca7b74c5690",

		filepath.Join(released.Fork040.Unpack(t, "open"), "posts.json"):     "0xde9c0ac8436d1612",
		filepath.Join(released.Storage040.Unpack(t, "."), "pending.json"):   "0x80a4f1eaa5d686e0",
		filepath.Join(released.Encrypted040.Unpack(t, "."), "pending.json"): "0x618493843ce5f001",

		filepath.Join(released.Fork050.Unpack(t, "open"), "posts.json"):     "0xaebcb69c090de7e5",
		filepath.Join(released.Storage050.Unpack(t, "."), "pending.json"):   "0x80a4f1eaa5d686e0",
		filepath.Join(released.Encrypted050.Unpack(t, "."), "pending.json"): "0x19b546f61a01806e",
	} {
		before, readErr := os.ReadFile(path)
		j, err := loadJournal(file(path))
		if err := errors.Join(err, readErr); err != nil {
			t.Fatal(err)
		}
		if len(j.Nonces) != 1 || !strings.HasPrefix(crypto.Keccak256Hash(j.Nonces[0].Attempts[0].Raw).Hex(), want) {
			t.Errorf("%s does not have the transaction %s: %+v", path, want, j)
		}
		if after, err := encodeJournal(j); err != nil || !bytes.Equal(before, after) {
			t.Errorf("the encoding of %s changed: %v", path, err)
		}
	}
}
