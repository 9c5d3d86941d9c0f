package poster

import (
	"math/big"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/params"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"
)

var balanceMetric = prometheus.NewDesc("espresso_l1_account_balance_ether",
	"Balance of an Ethereum account that pays for this program's transactions, in ETH.", []string{"account"}, nil)

// Metric returns the gauge espresso_l1_account_balance_ether. It has no value until the balance has been read, so
// that a restart does not look like an empty account.
func (p *Poster) Metric() prometheus.Collector { return balanceCollector{p} }

type balanceCollector struct{ p *Poster }

func (c balanceCollector) Describe(out chan<- *prometheus.Desc) { out <- balanceMetric }

func (c balanceCollector) Collect(out chan<- prometheus.Metric) {
	if wei := c.p.Balance(); wei != nil {
		ether, _ := new(big.Rat).SetFrac(wei, big.NewInt(params.Ether)).Float64()
		out <- prometheus.MustNewConstMetric(balanceMetric, prometheus.GaugeValue, ether, c.p.Address().Hex())
	}
}

// Watch returns a Poster that has no key and no journal, and must not be given jobs. Its Run only keeps Health, Balance
// and Metric up to date. Use it for an account that sends only in an emergency, and must be able to pay then.
func Watch(chain Chain, account common.Address) *Poster {
	return newPoster(Config{}, chain, Signer{Address: account}, nil, &journal{}, zerolog.Nop())
}
