package poster

import (
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// Settings is the "account" section of a service's configuration file. A zero number selects the default of the
// corresponding field in Config.
type Settings struct {
	Keystore      string        `yaml:"keystore"`      // Path of a geth V3 keystore.
	PasswordFile  string        `yaml:"password_file"` // Path of the file with the keystore's password.
	Web3Signer    string        `yaml:"web3signer"`    // URL of a Web3Signer, instead of a keystore.
	Address       string        `yaml:"address"`       // The account that the remote signer signs for.
	Confirmations uint64        `yaml:"confirmations"`
	BumpAfter     uint64        `yaml:"bump_after_blocks"`
	MaxCostGwei   uint64        `yaml:"max_cost_gwei"` // Fee budget of one transaction.
	Poll          time.Duration `yaml:"poll"`
	// PrivateRelay is the optional URL of a block builder that accepts eth_sendRawTransaction.
	PrivateRelay string `yaml:"private_relay"`
	PublicAfter  uint64 `yaml:"public_after_blocks"` // Blocks until a private transaction is sent publicly.
	// KMSKey is the ID, alias or ARN of a key in AWS KMS. It replaces Keystore and Web3Signer.
	KMSKey string `yaml:"kms_key"`
}

// Check adds every problem with the settings to f, using the key prefix "account".
func (s *Settings) Check(f *configfile.Faults) {
	switch {
	case s.KMSKey != "":
		f.Check(s.Keystore == "" && s.Web3Signer == "",
			"account.kms_key: cannot be combined with keystore or web3signer")
		f.Check(s.Address == "" || common.IsHexAddress(s.Address), "account.address: not a valid Ethereum address")
	case s.Web3Signer == "":
		f.Check(s.Keystore != "",
			"account.keystore: set it to the keystore file of the Ethereum account that pays for gas")
		f.Check(s.PasswordFile != "", "account.password_file: set it to the file that contains the keystore's password")
	default:
		f.Check(s.Keystore == "", "account.keystore: cannot be combined with web3signer")
		f.Check(isHTTP(s.Web3Signer), "account.web3signer: not a valid http(s) URL")
		f.Check(common.IsHexAddress(s.Address), "account.address: set it to the account that the web3signer signs for")
	}
	f.Check(s.Poll >= 0, "account.poll: use a positive duration such as 1s")
	f.Check(s.PrivateRelay == "" || isHTTP(s.PrivateRelay), "account.private_relay: not a valid http(s) URL")
}

func isHTTP(address string) bool {
	_, err := httpx.Parse(address)
	return err == nil
}

// Config returns the Poster configuration for these settings and the given journal file.
func (s *Settings) Config(journal string) Config {
	return Config{
		Journal: journal, Confirmations: s.Confirmations, BumpAfter: s.BumpAfter, Poll: s.Poll,
		PublicAfter: s.PublicAfter,
		MaxCost:     new(big.Int).Mul(new(big.Int).SetUint64(s.MaxCostGwei), big.NewInt(1e9)),
	}
}
