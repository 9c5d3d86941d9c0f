package newrollup

import (
	"cmp"
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/rollup"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// Limits of the parameters.
const (
	maxChainID    = 4503599627370476 // the largest id that MetaMask accepts
	maxAttesters  = 32               // RollupBridge.MAX_ATTESTERS
	safeAttesters = 4                // with fewer, a single attester can block the bridge
	mainnet       = 1
)

// publicChains are the ids of Ethereum's public networks. A rollup with one of them would accept replayed transactions.
var publicChains = []uint64{mainnet, 17000, 560048, 11155111}

// Chain identifies one of the rollups to create.
type Chain struct {
	ID        uint64 `json:"chain_id"`
	Namespace uint64 `json:"namespace"`
	// GenesisFile is the name of its genesis file.
	GenesisFile string `json:"genesis_file"`
}

// Params describe the rollups to create.
type Params struct {
	// Chains has one rollup, or several that become partners, between which ETH moves directly. Partners share all the
	// other parameters.
	Chains       []Chain          `json:"rollups"`
	Attesters    []common.Address `json:"attesters"`
	Guardian     common.Address   `json:"guardian"`
	FeeRecipient common.Address   `json:"fee_recipient"`
	// Submitters are the accounts that may submit batches. If it is empty, anyone may.
	Submitters []common.Address `json:"submitters"`
	GasLimit   uint64           `json:"gas_limit"` // zero selects rollup.DefaultGasLimit
	// Sale is set if the rollups sell the right to order their transactions.
	Sale *derive.Sale `json:"sale,omitempty"`
	// Encrypted selects an encrypted mempool, and FairOrder selects fair ordering.
	Encrypted bool `json:"encrypted,omitempty"`
	FairOrder bool `json:"fair_order,omitempty"`
	// Blobs lets the nodes submit large batches as blobs.
	Blobs bool `json:"blobs,omitempty"`
	// Balances are the initial balances on each rollup, in wei. The deployment pays their sum into the contract.
	Balances map[common.Address]*big.Int `json:"-"`
	// TestBalances are initial balances that no ETH on Ethereum backs. Their owners can withdraw other users' deposits,
	// so they are only for a devnet.
	TestBalances map[common.Address]*big.Int `json:"-"`
	Delays       Delays                      `json:"-"`
	// DefaultGuardian is true if the user named no guardian (the account that can propose or veto the recovery of a
	// stalled bridge), so that Guardian is the deploying account.
	DefaultGuardian bool `json:"-"`
}

// Plan is a validated set of parameters. It is stored in the transaction journal, so that an interrupted run continues
// with the same starting point and delays.
type Plan struct {
	Params
	// Version is the version of the derivation rules. It is zero in a journal of release 0.3.0, which used version 2.
	Version uint64       `json:"rules_version"`
	Network Network      `json:"network"`
	Delays  ChosenDelays `json:"delays"`
	// Alloc has the initial balances in wei, and Backing is the ETH that each contract receives for them.
	Alloc    map[common.Address]*big.Int `json:"balances"`
	Backing  *big.Int                    `json:"backing_wei"`
	Warnings []string                    `json:"warnings"`
	// Gas is the estimated gas of all deployments. Simulate sets it.
	Gas uint64 `json:"gas"`
}

// NewPlan derives the defaults from the network and validates the parameters. Its error lists every problem.
func NewPlan(p Params, n Network) (*Plan, error) {
	if err := n.check(); err != nil {
		return nil, err
	}
	var errs configfile.Faults
	p.GasLimit = cmp.Or(p.GasLimit, rollup.DefaultGasLimit)
	p.Submitters = append([]common.Address{}, p.Submitters...)
	plan := &Plan{Params: p, Network: n, Delays: chooseDelays(p.Delays, &n, &errs), Warnings: []string{}}
	plan.Version = derive.Version3
	if p.Blobs { // Version 4 changes nothing else, and nodes of version 0.4.0 cannot run it.
		plan.Version = derive.Version4
	}
	plan.addBalances()
	plan.checkChains(&errs)
	plan.checkAccounts(&errs)
	plan.warnAboutProtection()
	if p.Sale != nil && !p.Sale.Padded {
		plan.Warnings = append(plan.Warnings, "The marketplace is from an earlier release, so forged messages can "+
			"stall the rollup's nodes. See docs/running/upgrading.md.")
	}
	if err := errs.Err(); err != nil {
		return nil, err
	}
	// Build the genesis with placeholders now, so that it cannot fail after the contracts have been paid for.
	placeholders := make([]common.Address, len(p.Chains))
	for i := range placeholders {
		placeholders[i] = common.BigToAddress(big.NewInt(int64(i + 1)))
	}
	if _, err := plan.buildGenesis(placeholders); err != nil {
		return nil, err
	}
	return plan, nil
}

func (p *Plan) addBalances() {
	p.Alloc, p.Backing = map[common.Address]*big.Int{}, new(big.Int)
	for account, wei := range p.TestBalances {
		p.Alloc[account] = wei
	}
	for account, wei := range p.Balances {
		p.Alloc[account] = wei
		p.Backing.Add(p.Backing, wei)
	}
}

func (p *Plan) checkChains(errs *configfile.Faults) {
	errs.Check(len(p.Chains) > 0, "--chain-id is required")
	ids, namespaces := map[uint64]bool{}, map[uint64]bool{}
	for _, c := range p.Chains {
		errs.Check(c.ID > 0 && c.ID <= maxChainID, "chain id %d is invalid: wallets require 1 to %d", c.ID,
			uint64(maxChainID))
		errs.Check(c.ID != p.Network.L1Chain && !slices.Contains(publicChains, c.ID),
			"chain id %d belongs to an Ethereum network, whose transactions could be replayed on the rollup", c.ID)
		errs.Check(!ids[c.ID], "chain id %d is used twice", c.ID)
		errs.Check(!namespaces[c.Namespace] || ids[c.ID], "namespace %d is used twice", c.Namespace)
		ids[c.ID], namespaces[c.Namespace] = true, true
	}
}

func (p *Plan) checkAccounts(errs *configfile.Faults) {
	count := len(p.Attesters)
	errs.Check(count >= 1 && count <= maxAttesters, "--attester: name 1 to %d operators, not %d", maxAttesters, count)
	for i, a := range p.Attesters {
		errs.Check(!slices.Contains(p.Attesters[:i], a), "--attester %s is listed twice", a)
	}
	if count > 0 && count < safeAttesters {
		risk := "a single attester can block all withdrawals"
		if count == 1 {
			risk = "the only attester can take all funds in the bridge"
		}
		errs.Check(p.Network.L1Chain != mainnet, "--attester: mainnet requires at least %d, because otherwise %s",
			safeAttesters, risk)
		p.Warnings = append(p.Warnings, fmt.Sprintf("With fewer than %d attesters, %s.", safeAttesters, risk))
	}
	if p.DefaultGuardian {
		const risk = "can take all funds if the bridge stalls and no attesters veto"
		errs.Check(p.Network.L1Chain != mainnet, "--guardian is required on mainnet, because that account %s; use a "+
			"multisig", risk)
		p.Warnings = append(p.Warnings, "The guardian is the deploying account. It "+risk+".")
	}
	errs.Check(p.Guardian != common.Address{}, "--guardian must not be the zero address")
	errs.Check(p.FeeRecipient != common.Address{}, "--fee-recipient must not be the zero address")
}

// AttestInterval returns the recommended time between two reports of the rollup's state root to the bridge. It is short
// enough that several of them can fail before the bridge counts as stalled, and that attesting is not the slowest part
// of a withdrawal.
func (p *Plan) AttestInterval() time.Duration {
	blocks := min(p.Delays.Exit.Blocks, (p.Delays.Stall.Blocks-p.Delays.Exit.Blocks)/4)
	return min(p.Network.Duration(max(blocks, 2)), time.Hour)
}

// buildGenesis returns the genesis of each chain, given the address of each chain's contract.
func (p *Plan) buildGenesis(contracts []common.Address) ([]*rollup.Genesis, error) {
	all := make([]rollup.Partner, len(p.Chains))
	for i, c := range p.Chains {
		all[i] = rollup.Partner{ChainID: c.ID, Contract: contracts[i], Genesis: c.GenesisFile}
	}
	out := make([]*rollup.Genesis, len(p.Chains))
	for i, c := range p.Chains {
		var err error
		if out[i], err = rollup.BuildGenesis(rollup.GenesisParams{
			ChainID: c.ID,
			Terms: rollup.Terms{
				Namespace: types.NamespaceID(c.Namespace),
				Contract:  contracts[i],
				L1Chain:   p.Network.L1Chain,
				Partners:  slices.Concat(all[:i], all[i+1:]),
				Rules: derive.Rules{
					Version:      p.Version,
					Deadline:     p.Delays.Deadline.Seconds,
					Silence:      p.Delays.Outage.Blocks,
					Submitters:   p.Submitters,
					FeeRecipient: p.FeeRecipient,
					Encrypted:    p.Encrypted,
					FairOrder:    p.FairOrder,
					Blobs:        p.Blobs,
					Sale:         p.Sale,
				},
			},
			StartHeight:  p.Network.StartHeight,
			StartL1Block: p.Network.StartL1Block,
			Timestamp:    p.Network.StartTime,
			GasLimit:     p.GasLimit,
			Balances:     p.Alloc,
		}); err != nil {
			return nil, fmt.Errorf("build the genesis of chain %d: %w", c.ID, err)
		}
	}
	for i, g := range out {
		if err := g.LinkPartners(slices.Concat(out[:i], out[i+1:])...); err != nil {
			return nil, err
		}
	}
	return out, nil
}
