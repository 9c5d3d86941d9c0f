package poster

import (
	"math/big"
	"net/url"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/configfile"
)

// Settings are the poster's part of a program's configuration file. A zero number takes the default that Config names.
type Settings struct {
	Keystore      string        `yaml:"keystore"`      // geth V3 file
	PasswordFile  string        `yaml:"password_file"` // its password
	Web3Signer    string        `yaml:"web3signer"`    // URL of a signer that has the key instead
	Address       string        `yaml:"address"`       // the account that it signs for
	Confirmations uint64        `yaml:"confirmations"`
	BumpAfter     uint64        `yaml:"bump_after_blocks"`
	MaxCostGwei   uint64        `yaml:"max_cost_gwei"` // of one transaction
	Poll          time.Duration `yaml:"poll"`
	// URL of a block builder that takes eth_sendRawTransaction; empty: none
	PrivateRelay string `yaml:"private_relay"`
	PublicAfter  uint64 `yaml:"public_after_blocks"` // that the relay has
	// id, alias or ARN of a key in AWS KMS, instead of keystore and web3signer
	KMSKey string `yaml:"kms_key"`
}

// Check finds all faults; the settings stand under "account".
func (s *Settings) Check(f *configfile.Faults) {
	switch {
	case s.KMSKey != "":
		f.Check(s.Keystore == "" && s.Web3Signer == "", "account.kms_key: leave keystore and web3signer out beside it")
		f.Check(s.Address == "" || common.IsHexAddress(s.Address), "account.address: no Ethereum address")
	case s.Web3Signer == "":
		f.Check(s.Keystore != "", "account.keystore: name the file of the Ethereum account that pays")
		f.Check(s.PasswordFile != "", "account.password_file: name the file with the keystore's password")
	default:
		f.Check(s.Keystore == "", "account.keystore: leave it out, the key is in the web3signer")
		f.Check(isHTTP(s.Web3Signer), "account.web3signer: no http(s) URL")
		f.Check(common.IsHexAddress(s.Address), "account.address: name the account that the web3signer signs for")
	}
	f.Check(s.Poll >= 0, "account.poll: use a positive duration such as 1s")
	f.Check(s.PrivateRelay == "" || isHTTP(s.PrivateRelay), "account.private_relay: no http(s) URL")
}

func isHTTP(address string) bool {
	u, err := url.Parse(address)
	return err == nil && u.Host != "" && (u.Scheme == "http" || u.Scheme == "https")
}

// Config is how to post with these settings.
func (s *Settings) Config(journal string) Config {
	return Config{
		Journal: journal, Confirmations: s.Confirmations, BumpAfter: s.BumpAfter, Poll: s.Poll,
		PublicAfter: s.PublicAfter,
		MaxCost:     new(big.Int).Mul(new(big.Int).SetUint64(s.MaxCostGwei), big.NewInt(1e9)),
	}
}
