package operator

import (
	"errors"
	"path/filepath"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/operator/builders"
	"github.com/espresso-avs/espresso/operator/proposer"
)

// newBuyer returns the client for the configured block builders, in its two roles. The buyer is nil if there are no
// builders. The seller is also nil if the network has no Vouchers contract.
func (n *Node) newBuyer() (proposer.Buyer, proposer.Seller, error) {
	cfg := &n.cfg.Builders
	if n.deps.simulation.Buyer != nil || len(cfg.URLs) == 0 {
		return n.deps.simulation.Buyer, nil, nil
	}
	if n.deps.Escrow == nil {
		return nil, nil, errors.New("builders: the deployment file has no builder_escrow, so builders could not pay " +
			"you; leave builders.urls empty")
	}
	if err := n.openVouchers(); err != nil {
		return nil, nil, err
	}
	buyer, err := builders.NewBuyer(builders.BuyerConfig{Builders: cfg.URLs, Domain: n.deps.Start.Domain,
		Self: n.self, Signer: n.signer, Escrow: n.deps.Escrow, Patience: cfg.Patience, Now: n.deps.Now,
		Log: n.deps.Log, GweiPerKiB: cfg.PricePerKiBGwei, Vouchers: n.vouchers, HTTP: n.deps.simulation.Builders})
	if err != nil {
		return nil, nil, err
	}
	if n.vouchers == nil {
		return buyer, nil, nil
	}
	return buyer, buyer, nil
}

// openVouchers opens the directory with the received vouchers once, if the network has a Vouchers contract.
func (n *Node) openVouchers() (err error) {
	if n.deps.Vouchers == nil || n.vouchers != nil {
		return nil
	}
	if n.vouchers, err = vouchers.OpenPayee(vouchers.PayeeConfig{Dir: filepath.Join(n.cfg.DataDir, "vouchers"),
		Self: n.self, Deposits: n.deps.Vouchers, Now: n.deps.Now}); err != nil {
		return err
	}
	return n.registry.Register(prometheus.NewCounterFunc(prometheus.CounterOpts{
		Name: "espresso_data_fees_gwei_total",
		Help: "Fees that builders and buyers of reservations have paid with vouchers, including redeemed ones.",
	}, func() float64 { return float64(n.vouchers.ReceivedGwei()) }))
}
