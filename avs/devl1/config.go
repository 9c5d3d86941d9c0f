package devl1

import (
	"crypto/ecdsa"
	"encoding/binary"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"
)

// Defaults of Config's zero fields.
const (
	DefaultChainID   = 31337
	DefaultBlockTime = time.Second
	DefaultFinality  = 2
	DefaultAccounts  = 64
)

// GenesisAge is how far in the past a fresh chain begins. Block timestamps grow by at least a second per block, so
// blocks made faster than that in set-up would otherwise run ahead of the wall clock.
const GenesisAge = time.Hour

// Config says what chain to run. The zero value is a chain in memory on a free port with one block per second.
type Config struct {
	ChainID uint64 // 0: DefaultChainID
	// one block per interval, at least a millisecond; 0: DefaultBlockTime; negative: no clock, blocks come from Fast
	// and Mine
	BlockTime time.Duration
	Fast      bool          // begin in fast mode: mine at once while transactions are pending
	Finality  uint64        // the finalized block is this many behind the head; 0: DefaultFinality
	Port      uint16        // JSON-RPC over HTTP and WebSocket on 127.0.0.1; 0: a free one, see L1.HTTP
	Seed      string        // accounts derive from it; it protects nothing
	Accounts  int           // how many are funded with Balance; 0: DefaultAccounts
	Age       time.Duration // how far in the past a fresh chain begins; 0: GenesisAge
	DataDir   string        // empty: in memory; otherwise a second start resumes the chain found there
	// Amsterdam runs a new chain under the Amsterdam (Glamsterdam) rules instead of Osaka. The choice is stored in
	// DataDir, so a resumed chain keeps its fork.
	Amsterdam bool
}

// Validate lists every fault at once.
func (c Config) Validate() error {
	var faults []error
	if c.BlockTime > 0 && c.BlockTime < time.Millisecond {
		faults = append(faults,
			fmt.Errorf("block time %v is too short: use 1ms or more, or a negative one for no clock", c.BlockTime))
	}
	if c.Accounts < 0 || c.Accounts > 1<<16 {
		faults = append(faults, fmt.Errorf("%d accounts: use 0 to %d", c.Accounts, 1<<16))
	}
	if c.Finality > 128 {
		faults = append(faults, fmt.Errorf("finality of %d blocks: use 1 to 128", c.Finality))
	}
	return errors.Join(faults...)
}

func (c Config) withDefaults() Config {
	if c.ChainID == 0 {
		c.ChainID = DefaultChainID
	}
	if c.BlockTime == 0 {
		c.BlockTime = DefaultBlockTime
	}
	if c.Finality == 0 {
		c.Finality = DefaultFinality
	}
	if c.Accounts == 0 {
		c.Accounts = DefaultAccounts
	}
	if c.Age == 0 {
		c.Age = GenesisAge
	}
	return c
}

// Balance is what every funded account starts with: 10,000 ether.
var Balance = new(big.Int).Mul(big.NewInt(10_000), big.NewInt(1e18))

// Account is one funded key.
type Account struct {
	Key     *ecdsa.PrivateKey
	Address common.Address
}

// NewAccount derives account i of a seed; the same pair gives the same account for ever.
func NewAccount(seed string, i int) Account {
	material := append([]byte("espresso/devnet/account/v1\x00"+seed+"\x00"), binary.BigEndian.AppendUint64(nil,
		uint64(i))...)
	for {
		material = crypto.Keccak256(material)
		// Retries are for hashes that are no secp256k1 scalar, one in 2^128.
		if key, err := crypto.ToECDSA(material); err == nil {
			return Account{Key: key, Address: crypto.PubkeyToAddress(key.PublicKey)}
		}
	}
}

// Signer signs this account's transactions on a chain.
func (a Account) Signer(chainID uint64) (*bind.TransactOpts, error) {
	return bind.NewKeyedTransactorWithChainID(a.Key, new(big.Int).SetUint64(chainID))
}
