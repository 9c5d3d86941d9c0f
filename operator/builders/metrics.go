package builders

import "github.com/prometheus/client_golang/prometheus"

// metrics returns the collectors for a builder's vouchers. There are none if it accepts no bids.
func (b *Builder) metrics() []prometheus.Collector {
	pay := b.cfg.Payments
	if pay == nil {
		return nil
	}
	list := []prometheus.Collector{
		prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "espresso_builder_received_gwei_total",
			Help: "Sum of the vouchers that submitters have given this builder, including their unspent credit.",
		}, func() float64 { return float64(pay.Payee.ReceivedGwei()) }),
		prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "espresso_builder_paid_gwei_total",
			Help: "Sum of the vouchers that this builder has signed for operators.",
		}, func() float64 { return float64(pay.Payer.SignedGwei()) }),
	}
	if pay.Limit == nil {
		return list
	}
	return append(list, prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "espresso_builder_uncollected_gwei",
		Help: "What this builder has paid leaders and has not collected from submitters, up to bids.max_loss_gwei.",
	}, func() float64 { return float64(pay.Limit.UncollectedGwei()) }))
}
