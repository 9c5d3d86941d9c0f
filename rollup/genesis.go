package rollup

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"os"
	"path/filepath"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/internal/evmnode"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// Terms are what a rollup's genesis file says about the chains that it is made of.
type Terms struct {
	Namespace types.NamespaceID `json:"namespace"`
	// Rollup on Ethereum, deployed behind the cursor's L1 block; zero: none
	Contract common.Address `json:"contract"`
	// the chain that it stands on
	L1Chain uint64 `json:"l1_chain"`
	// rollups to which ether moves within a block (derive, rule 8)
	Partners []Partner `json:"partners,omitempty"`
	derive.Rules
}

// Partner is a rollup that names this one in return.
type Partner struct {
	ChainID  uint64         `json:"chain_id"`
	Contract common.Address `json:"contract"` // its Rollup on Ethereum
	Genesis  string         `json:"genesis"`  // its file, relative to this one
}

// Genesis is a rollup: go-ethereum's genesis file with one more object, "espresso". Its extraData is the derive.Cursor
// behind which the rollup begins.
type Genesis struct {
	Ethereum *core.Genesis
	Terms    Terms
	Partners []*Genesis // as LoadGenesis found them, in the order of Terms
}

// NewGenesis is a rollup that begins behind a cursor, with some ether in accounts. Nothing on Ethereum covers that
// ether.
func NewGenesis(chainID uint64, terms Terms, at derive.Cursor, seconds uint64,
	balances map[common.Address]*big.Int) (*Genesis, error) {
	outbox, err := outboxCode()
	if err != nil {
		return nil, err
	}
	alloc := core.SystemContractAllocs() // blocks since Prague call them
	alloc[OutboxAddress] = gethtypes.Account{Code: outbox, Balance: new(big.Int), Storage: terms.outboxStorage()}
	for account, balance := range balances {
		alloc[account] = gethtypes.Account{Balance: balance}
	}
	return &Genesis{Terms: terms, Ethereum: &core.Genesis{Config: evmnode.OsakaRules(chainID), Timestamp: seconds,
		ExtraData: at.Extra(), GasLimit: 60_000_000, Difficulty: common.Big0,
		BaseFee: big.NewInt(params.InitialBaseFee), Alloc: alloc}}, nil
}

// MarshalJSON writes the file.
func (g *Genesis) MarshalJSON() ([]byte, error) {
	raw, err := json.Marshal(g.Ethereum)
	if err != nil {
		return nil, err
	}
	var all map[string]json.RawMessage
	if err := json.Unmarshal(raw, &all); err != nil {
		return nil, err
	}
	if all["espresso"], err = json.Marshal(g.Terms); err != nil {
		return nil, err
	}
	return json.Marshal(all)
}

// LoadGenesis reads the file.
func LoadGenesis(path string) (*Genesis, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read the rollup's genesis: %w", err)
	}
	g, err := ParseGenesis(raw)
	if err == nil {
		err = g.loadPartners(filepath.Dir(path))
	}
	if err != nil {
		return nil, fmt.Errorf("genesis %s: %w", path, err)
	}
	return g, nil
}

// ParseGenesis reads and checks a genesis file.
func ParseGenesis(raw []byte) (*Genesis, error) {
	g := &Genesis{Ethereum: new(core.Genesis)}
	var more struct {
		Espresso *Terms `json:"espresso"`
	}
	if err := configfile.JSON(raw, &more); err != nil {
		return nil, err
	}
	if err := configfile.JSON(raw, g.Ethereum); err != nil {
		return nil, err
	}
	if more.Espresso == nil {
		return nil, errors.New(`there is no object "espresso": add "espresso": {"namespace": N}, the rollup's number ` +
			`on the sequencer`)
	}
	g.Terms = *more.Espresso
	return g, g.check()
}

func (g *Genesis) check() error {
	block := g.Ethereum.ToBlock()
	if _, err := derive.CursorOf(block.Header()); err != nil {
		return fmt.Errorf("extraData says behind which sequencer block, L1 block and inbox entry the rollup begins, 8 "+
			"bytes each: %w", err)
	}
	c := g.Ethereum.Config
	if c == nil || c.ChainID == nil || !c.IsOsaka(block.Number(), block.Time()) ||
		c.IsAmsterdam(block.Number(), 1<<62) {
		return errors.New("config: needs a chainId, osakaTime 0 with every fork before it, and no later fork")
	}
	if err := c.CheckConfigForkOrder(); err != nil {
		return fmt.Errorf("config: %w", err)
	}
	if err := g.checkOutbox(); err != nil {
		return err
	}
	for at := range core.SystemContractAllocs() {
		if len(g.Ethereum.Alloc[at].Code) == 0 {
			return fmt.Errorf("alloc: the system contract %s is missing, which every block calls", at)
		}
	}
	return nil
}

// checkOutbox refuses a rollup from which ether would leave for nowhere.
func (g *Genesis) checkOutbox() error {
	if g.Terms.Contract == (common.Address{}) {
		return nil
	}
	outbox := g.Ethereum.Alloc[OutboxAddress]
	if len(outbox.Code) == 0 {
		return fmt.Errorf("alloc: the Outbox at %s is missing, through which ether goes back to Ethereum",
			OutboxAddress)
	}
	for slot, want := range g.Terms.outboxStorage() {
		if outbox.Storage[slot] != want {
			return fmt.Errorf("alloc: the Outbox at %s has %s at storage slot %s; by l1_chain it is %s", OutboxAddress,
				outbox.Storage[slot], slot, want)
		}
	}
	return nil
}
