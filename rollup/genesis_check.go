package rollup

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// These limits apply to a genesis that selects version 2 of the derivation rules.
const (
	// minGasLimit is high enough that a block without room for another transaction has always used more than the
	// EIP-1559 gas target.
	minGasLimit = 40_000_000
	maxGasLimit = 1_000_000_000
	// maxDelay limits the inbox deadline (Rules.Deadline) and the outage threshold (Rules.Silence), so that adding them
	// to a timestamp or a block number cannot overflow.
	maxDelay = 1 << 32
)

// Validate returns an error that lists everything that would stop a node from deriving the rollup safely. It does not
// check the genesis of the partners. LinkPartners does that.
func (g *Genesis) Validate() error {
	c := g.Ethereum.Config
	if c == nil || c.ChainID == nil || !c.ChainID.IsUint64() || !c.IsOsaka(common.Big0, g.Ethereum.Timestamp) ||
		c.IsAmsterdam(common.Big0, 1<<62) {
		return errors.New("config: needs a chainId, osakaTime 0 with every fork before it, and no later fork")
	}
	if err := c.CheckConfigForkOrder(); err != nil {
		return fmt.Errorf("config: %w", err)
	}
	var errs configfile.Faults
	start, err := g.start()
	errs.Check(err == nil, "extraData: expected 32 bytes, found %d: the sequencer height and the L1 block after which "+
		"the rollup starts, followed by two zeros, with 8 bytes for each of the four", len(g.Ethereum.ExtraData))
	for _, address := range slices.SortedFunc(maps.Keys(core.SystemContractAllocs()), common.Address.Cmp) {
		errs.Check(len(g.Ethereum.Alloc[address].Code) > 0, "alloc: the system contract %s is missing", address)
	}
	g.checkChainIDs(&errs)
	g.checkProtection(&errs)
	g.checkSale(&errs)
	g.checkBlobs(&errs)
	if g.Terms.Version >= derive.Version2 {
		g.checkVersion2(&errs, start)
	}
	return errors.Join(errs.Err(), g.checkOutbox())
}

// start returns the sequencer height and the L1 block after which the rollup starts.
func (g *Genesis) start() (derive.Cursor, error) {
	return derive.CursorOf(&gethtypes.Header{Number: common.Big0, Extra: g.Ethereum.ExtraData})
}

// checkChainIDs requires a distinct chain id and contract for every chain to which ETH can be sent through the Outbox
// contract. If two destinations shared a chain id, ETH that is sent there would be paid out on both.
func (g *Genesis) checkChainIDs(errs *configfile.Faults) {
	t := &g.Terms
	errs.Check(g.chainID() != t.L1Chain, "chainId and l1_chain are both %d, so every withdrawal would also be "+
		"credited on the rollup; choose a different chain id for the rollup", t.L1Chain)
	errs.Check(len(t.Partners) == 0 || t.Contract != common.Address{}, "contract: a rollup with partners needs one")
	chains, contracts := []uint64{0, g.chainID(), t.L1Chain}, []common.Address{{}, t.Contract}
	for i, p := range t.Partners {
		errs.Check(!slices.Contains(chains, p.ChainID), "partners[%d].chain_id: must be set, and must differ from "+
			"chainId, l1_chain and the other partners", i)
		errs.Check(!slices.Contains(contracts, p.Contract), "partners[%d].contract: must be set, and must differ from "+
			"the contracts of this rollup and the other partners", i)
		errs.Check(p.Genesis != "", "partners[%d].genesis: name the partner's genesis file", i)
		chains, contracts = append(chains, p.ChainID), append(contracts, p.Contract)
	}
}

func (g *Genesis) checkBlobs(errs *configfile.Faults) {
	if !g.Terms.Blobs {
		return
	}
	errs.Check(g.Terms.Version >= derive.Version3, "blobs: need version 3 of the rules")
	errs.Check(!g.isProtected(), "blobs: cannot be combined with encrypted or fair_order, because operators do not "+
		"decrypt or order the transactions inside a blob")
	errs.Check(g.Terms.Sale == nil, "blobs: cannot be combined with sale, because a slow download would keep the "+
		"preconfer from ending its seconds in time")
}

func (g *Genesis) checkVersion2(errs *configfile.Faults, start derive.Cursor) {
	t, e := &g.Terms, g.Ethereum
	errs.Check(t.Version <= derive.Version4, "version: must be at most %d", derive.Version4)
	errs.Check(g.chainID() != 0, "chainId: must not be 0")
	errs.Check(t.L1Chain != 0, "l1_chain: must not be 0")
	errs.Check(t.FeeRecipient != common.Address{} && t.FeeRecipient != OutboxAddress,
		"fee_recipient: name the account that receives the fees")
	errs.Check(e.Coinbase == t.FeeRecipient, "coinbase: must equal fee_recipient")
	errs.Check(!slices.Contains(t.Submitters, common.Address{}), "submitters: must not include the zero address")
	errs.Check(t.Deadline <= maxDelay && t.Silence <= maxDelay, "deadline and silence: must be at most 2^32")
	errs.Check(e.GasLimit >= minGasLimit && e.GasLimit <= maxGasLimit, "gasLimit: must be between %d and %d",
		minGasLimit, maxGasLimit)
	errs.Check(e.Number == 0 && e.GasUsed == 0, "number and gasUsed: must be 0")
	errs.Check(start == derive.Cursor{Height: start.Height, L1: start.L1} && start.Height < 1<<36 && start.L1 < 1<<36,
		"extraData: the height and the L1 block must be below 2^36, and the last 16 bytes zero")
	errs.Check(e.Mixhash == g.parametersHash(), "mixHash: does not match chainId and %s, so one of them was edited; "+
		"restore the original file, or set mixHash to %s to define a different rollup", termsKeyV2, g.parametersHash())
}

// checkOutbox verifies the code and the entire storage of the Outbox, the contract through which ETH leaves the rollup.
// The bridge contract and the partner rollups pay out whatever the Outbox records, so any other code or entry could
// release ETH that was never burned.
func (g *Genesis) checkOutbox() error {
	if g.Terms.Contract == (common.Address{}) {
		return nil
	}
	code, err := outboxCode()
	if err != nil {
		return err
	}
	var errs configfile.Faults
	outbox, want := g.Ethereum.Alloc[OutboxAddress], g.Terms.outboxStorage()
	errs.Check(bytes.Equal(outbox.Code, code), "alloc: the Outbox at %s is missing or has the wrong code",
		OutboxAddress)
	slots := slices.AppendSeq(slices.Collect(maps.Keys(want)), maps.Keys(outbox.Storage))
	slices.SortFunc(slots, common.Hash.Cmp)
	for _, slot := range slices.Compact(slots) {
		errs.Check(outbox.Storage[slot] == want[slot], "alloc: the Outbox has %s in storage slot %s, but l1_chain and "+
			"partners require %s", outbox.Storage[slot], slot, want[slot])
	}
	return errs.Err()
}

// LinkPartners sets g.Partners, the rollups that exchange ETH directly with g, after checking that all of them can be
// derived together. They must be in the order of g.Terms.Partners.
func (g *Genesis) LinkPartners(partners ...*Genesis) error {
	if len(partners) != len(g.Terms.Partners) {
		return fmt.Errorf("the genesis lists %d partners, but %d were given", len(g.Terms.Partners), len(partners))
	}
	namespaces := map[uint64]bool{uint64(g.Terms.Namespace): true}
	for i, p := range partners {
		listed, namespace := g.Terms.Partners[i], uint64(p.Terms.Namespace)
		err := g.checkPartner(listed, p)
		if err == nil && namespaces[namespace] {
			err = fmt.Errorf("two of the rollups use namespace %d", namespace)
		}
		if err != nil {
			return fmt.Errorf("partner %d, %s: %w", listed.ChainID, listed.Genesis, err)
		}
		namespaces[namespace] = true
	}
	g.Partners = partners
	return nil
}

func (g *Genesis) checkPartner(listed Partner, p *Genesis) error {
	switch {
	case p.chainID() != listed.ChainID || p.Terms.Contract != listed.Contract:
		return fmt.Errorf("the file defines chain %d with the contract %s, but this genesis lists chain %d with %s",
			p.chainID(), p.Terms.Contract, listed.ChainID, listed.Contract)
	case !maps.Equal(g.groupContracts(), p.groupContracts()):
		return fmt.Errorf("partners must list one another with the same contracts, but the file has %v and this "+
			"genesis has %v", p.groupContracts(), g.groupContracts())
	case !bytes.Equal(g.Ethereum.ExtraData, p.Ethereum.ExtraData) || g.Ethereum.Timestamp != p.Ethereum.Timestamp:
		return errors.New("partners must have the same extraData and timestamp")
	case g.Terms.Silence != p.Terms.Silence || g.Terms.L1Chain != p.Terms.L1Chain || g.Terms.Version != p.Terms.Version:
		return errors.New("partners must have the same silence, l1_chain and version")
	case g.protection() != p.protection() || g.Terms.Blobs != p.Terms.Blobs:
		return errors.New("partners must have the same values for encrypted and fair_order, and for blobs")
	case !bytes.Equal(encodeSale(g.Terms.Sale), encodeSale(p.Terms.Sale)):
		return errors.New("partners must have the same sale, because their sequencing rights are sold together")
	case g.Terms.Sale != nil && g.Ethereum.GasLimit != p.Ethereum.GasLimit:
		return errors.New("partners that sell sequencing rights must have the same gasLimit")
	}
	return nil
}

// groupContracts returns the bridge contracts of the rollup and its partners, by chain id.
func (g *Genesis) groupContracts() map[uint64]common.Address {
	out := map[uint64]common.Address{g.chainID(): g.Terms.Contract}
	for _, p := range g.Terms.Partners {
		out[p.ChainID] = p.Contract
	}
	return out
}
