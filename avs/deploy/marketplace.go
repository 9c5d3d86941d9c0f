package deploy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
)

// Default values for the zero fields of MarketplaceConfig.
const (
	DefaultMarketplaceNamespace = 0x6d61726b6574 // "market" in ASCII.
	DefaultRoundSeconds         = 12
	DefaultPeriodRounds         = 300 // One hour.
	DefaultLeadRounds           = 150 // 30 minutes, which is twice the time that Ethereum needs for finality.
	DefaultDispute              = 24 * time.Hour
	DefaultVoucherNotice        = 72 * time.Hour
)

// beaconGenesis maps the chain ID of each public network to the timestamp of its beacon chain's slot 0.
var beaconGenesis = map[uint64]uint64{
	1:          1_606_824_023, // mainnet
	560_048:    1_742_213_400, // Hoodi
	11_155_111: 1_655_733_600, // Sepolia
}

// MarketplaceConfig holds the permanent parameters of the Marketplace and Vouchers contracts.
type MarketplaceConfig struct {
	Namespace uint64 // The sequencer namespace of announcements and preconfirmations.
	// Genesis is the Unix time of Ethereum's slot 0. The default is the beacon chain's genesis on a public network, and
	// the timestamp of block 0 on any other chain.
	Genesis uint64
	// RoundSeconds is the length of a round. Ethereum's proposers can only take rounds if it is the length of a slot.
	RoundSeconds  uint8
	PeriodRounds  uint32        // The number of rounds that are sold together.
	LeadRounds    uint32        // The number of rounds between the end of bidding and the start of the period.
	Dispute       time.Duration // The time to challenge a round, and the time to answer a challenge.
	VoucherNotice time.Duration // The notice period for withdrawing a deposit from Vouchers.
	// Padded selects PaddedMarketplace, which limits what forged messages cost its readers. Set it unless programs of
	// release 0.3.0 must use the marketplace.
	Padded bool
}

// PlanMarketplace returns the steps that add the Marketplace and Vouchers contracts, in that order, to a network. Any
// account can send them, because the contracts have no owner and need no permission.
func PlanMarketplace(ctx context.Context, backend Backend, from common.Address, d *Deployment,
	cfg MarketplaceConfig) ([]Step, error) {
	nonce, err := backend.PendingNonceAt(ctx, from)
	if err != nil {
		return nil, fmt.Errorf("read the nonce of %s: %w", from, err)
	}
	list, err := cfg.creations(ctx, backend, &Deployment{ChainID: d.ChainID, EspressoAVS: d.EspressoAVS})
	if err != nil {
		return nil, err
	}
	return creations(from, nonce, list)
}

// Marketplace deploys the Marketplace and Vouchers contracts, and stores their addresses in d.
func (de *Deployer) Marketplace(ctx context.Context, d *Deployment, cfg MarketplaceConfig) error {
	list, err := cfg.creations(ctx, de.backend, d)
	if err == nil {
		err = de.createAll(ctx, list)
	}
	if err != nil {
		return fmt.Errorf("deploy the marketplace: %w", err)
	}
	return nil
}

func (c MarketplaceConfig) creations(ctx context.Context, backend Backend, d *Deployment) ([]creation, error) {
	dispute, notice := cmp.Or(c.Dispute, DefaultDispute), cmp.Or(c.VoucherNotice, DefaultVoucherNotice)
	if dispute < time.Second || notice < time.Second {
		return nil, errors.New("the dispute time and the notice period for vouchers must be at least one second")
	}
	genesis := cmp.Or(c.Genesis, beaconGenesis[d.ChainID])
	if genesis == 0 {
		first, err := backend.HeaderByNumber(ctx, common.Big0)
		if err != nil {
			return nil, fmt.Errorf("read the timestamp of block 0: %w", err)
		}
		genesis = first.Time
	}
	parameters := lazy(func() any {
		return bindings.MarketplaceParameters{
			Avs:       d.EspressoAVS,
			Namespace: cmp.Or(c.Namespace, DefaultMarketplaceNamespace),
			Genesis:   genesis,
			Round:     cmp.Or(c.RoundSeconds, DefaultRoundSeconds),
			Period:    cmp.Or(c.PeriodRounds, DefaultPeriodRounds),
			Lead:      cmp.Or(c.LeadRounds, DefaultLeadRounds),
			Dispute:   uint64(dispute / time.Second),
		}
	})
	contract := bindings.MarketplaceMetaData
	if c.Padded {
		contract = bindings.PaddedMarketplaceMetaData
	}
	return []creation{
		{&d.Marketplace, "Marketplace", contract, args{parameters}},
		{&d.Vouchers, "Vouchers", bindings.VouchersMetaData, args{uint64(notice / time.Second)}},
	}, nil
}
