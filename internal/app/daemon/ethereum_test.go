package daemon

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/posting"
	"github.com/espresso-avs/espresso/internal/configfile"
)

// After an error, OpenEthereum must not return or use a partly opened connection.
func TestOpenEthereumRejectsAnInvalidDeployment(t *testing.T) {
	empty := filepath.Join(t.TempDir(), "empty.json")
	if err := os.WriteFile(empty, []byte("{}"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{"absent.json", empty} {
		cfg := posting.Config{Deployment: file, L1RPC: []string{"http://127.0.0.1:1"}}
		if _, err := OpenEthereum(t.Context(), &cfg, false, zerolog.Nop()); err == nil {
			t.Errorf("%s was taken for a deployment", file)
		}
	}
}

// The key is in exactly one of a keystore, a web3signer and KMS.
func TestOpenAccountAcceptsExactlyOneKeySource(t *testing.T) {
	const url, address = "http://127.0.0.1:9000", "0x00000000000000000000000000000000000000aa"
	for name, c := range map[string]struct {
		settings poster.Settings
		want     string // An empty string means that the settings are valid.
	}{
		"a signer":     {poster.Settings{Web3Signer: url, Address: address}, ""},
		"a file":       {poster.Settings{Keystore: "key.json", PasswordFile: "password"}, ""},
		"KMS":          {poster.Settings{KMSKey: "alias/key"}, ""},
		"KMS, a file":  {poster.Settings{KMSKey: "alias/key", Keystore: "key.json"}, "account.kms_key"},
		"nothing":      {poster.Settings{}, "account.keystore"},
		"no account":   {poster.Settings{Web3Signer: url}, "account.address"},
		"no URL":       {poster.Settings{Web3Signer: "localhost", Address: address}, "account.web3signer"},
		"both of them": {poster.Settings{Web3Signer: url, Address: address, Keystore: "key.json"}, "account.keystore"},
	} {
		var faults configfile.Faults
		c.settings.Check(&faults)
		if err := faults.Err(); (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
	account, err := OpenAccount(t.Context(), &poster.Settings{Web3Signer: url, Address: address})
	if err != nil || account.Address != common.HexToAddress(address) || account.Sign == nil {
		t.Errorf("%+v, %v", account, err)
	}
}
