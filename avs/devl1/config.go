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

// Default values for the zero fields of Config.
const (
	DefaultChainID   = 31337
	DefaultBlockTime = time.Second
	DefaultFinality  = 2
	DefaultAccounts  = 64
)

// GenesisAge is how far in the past a new chain starts. Each block's timestamp is at least one second after its
// parent's, so blocks that are mined faster during setup would otherwise run ahead of the wall clock.
const GenesisAge = time.Hour

// Config configures a development chain. The zero value is an in-memory chain on a free port, with one block per
// second.
type Config struct {
	ChainID uint64 // The default is DefaultChainID.
	// BlockTime is the interval between blocks. It must be at least a millisecond, and defaults to DefaultBlockTime. If
	// it is negative, blocks are only produced by L1.Mine, and for pending transactions if Fast is on.
	BlockTime time.Duration
	Fast      bool          // Start in fast mode, which mines pending transactions immediately.
	Finality  uint64        // Blocks from the head to the finalized block. The default is DefaultFinality.
	Port      uint16        // The JSON-RPC port on 127.0.0.1, or 0 for any free port (see L1.HTTP).
	Seed      string        // The seed from which accounts are derived. It is not a secret.
	Accounts  int           // Number of accounts that are funded with Balance. The default is DefaultAccounts.
	Age       time.Duration // How far in the past a new chain starts. The default is GenesisAge.
	DataDir   string        // Where the chain is stored and resumed from, or empty to keep it in memory.
	// Amsterdam runs a new chain under the Amsterdam (Glamsterdam) rules instead of Osaka. The choice is stored in
	// DataDir, so a resumed chain keeps its fork. The beacon chain stays at Fulu until L1.ForkToGloas is called, so
	// that validators can be restaked first.
	Amsterdam bool
	// SlotSeconds makes the beacon chain's slots follow the clock, and gives its states a list of upcoming proposers,
	// in which all validators take turns. Several blocks can then be in one slot. If it is 0, each block is a slot. It
	// only applies to a new chain, because it changes all beacon block roots.
	SlotSeconds uint8
	// Prune hides old state, as Ethereum's clients do by default. JSON-RPC then serves the state of 128 blocks. The
	// beacon node API serves the states since the finalized block, and at least those of 64 blocks.
	Prune bool
}

// Validate returns all problems with the configuration in one error.
func (c Config) Validate() error {
	var errs []error
	if c.BlockTime > 0 && c.BlockTime < time.Millisecond {
		errs = append(errs,
			fmt.Errorf("block time %v is too short: use 1ms or more, or a negative value to disable timed blocks",
				c.BlockTime))
	}
	if c.Accounts < 0 || c.Accounts > 1<<16 {
		errs = append(errs, fmt.Errorf("%d accounts: use 0 to %d", c.Accounts, 1<<16))
	}
	if c.Finality > 128 {
		errs = append(errs, fmt.Errorf("finality of %d blocks: use 1 to 128", c.Finality))
	}
	return errors.Join(errs...)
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

// Balance is the initial balance of each funded account, which is 10,000 ETH.
var Balance = new(big.Int).Mul(big.NewInt(10_000), big.NewInt(1e18))

// Account is a private key and its address.
type Account struct {
	Key     *ecdsa.PrivateKey
	Address common.Address
}

// NewAccount derives account i from a seed. The result must never change between releases.
func NewAccount(seed string, i int) Account {
	material := append([]byte("espresso/devnet/account/v1\x00"+seed+"\x00"), binary.BigEndian.AppendUint64(nil,
		uint64(i))...)
	for {
		material = crypto.Keccak256(material)
		// Retry if the hash is not a valid secp256k1 scalar, which has a probability of 2^-128.
		if key, err := crypto.ToECDSA(material); err == nil {
			return Account{Key: key, Address: crypto.PubkeyToAddress(key.PublicKey)}
		}
	}
}

// Signer returns a transaction signer for this account on the given chain.
func (a Account) Signer(chainID uint64) (*bind.TransactOpts, error) {
	return bind.NewKeyedTransactorWithChainID(a.Key, new(big.Int).SetUint64(chainID))
}
