package aggregator

import (
	"bytes"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// Fund selects a CheckpointFund contract, which reimburses the first checkpoint after an interval and every block that
// fixes a future stake table (epoch root). The zero value posts directly to the light client.
type Fund struct {
	Address common.Address
	// PostUnpaid posts as often as the Policy requires. Otherwise, a checkpoint waits until the fund reimburses it,
	// or until the light client is several intervals behind.
	PostUnpaid bool
}

// FundStatus is the state of a CheckpointFund.
type FundStatus struct {
	LightClient common.Address // The light client that the fund forwards checkpoints to.
	Terms       bindings.CheckpointFundTerms
	Balance     *big.Int  // In wei.
	Due         time.Time // When the fund's interval ends.
}

// ReadFund returns the state of the CheckpointFund at an address, or an error if there is none.
func ReadFund(at *bind.CallOpts, chain bind.ContractCaller, address common.Address) (FundStatus, error) {
	fund, err := bindings.NewCheckpointFundCaller(address, chain)
	if err != nil {
		return FundStatus{}, err
	}
	s, err := fund.Status(at)
	if err != nil {
		return FundStatus{}, fmt.Errorf("read the checkpoint fund %s: %w", address, err)
	}
	return FundStatus{s.Light, s.Current, s.Balance, time.Unix(s.Due.Int64(), 0)}, nil
}

// readFund adds the fund's state to l, if a fund is configured.
func (a *Aggregator) readFund(at *bind.CallOpts, l *l1State) error {
	if a.set.Fund.Address == (common.Address{}) {
		return nil
	}
	status, err := ReadFund(at, a.d.L1, a.set.Fund.Address)
	if err != nil {
		return err
	}
	l.fund = &status
	a.d.Metrics.observeFund(a.set.Fund.Address, l)
	return nil
}

// readFundMaxAge returns the fund's MAX_AGE, or 0 for a fund of version 0.3.0. It looks for the function in the code,
// because Ethereum nodes differ in how they report a call to a missing one.
func (a *Aggregator) readFundMaxAge(at *bind.CallOpts) (time.Duration, error) {
	selector := types.Keccak([]byte("MAX_AGE()"))
	code, err := a.d.L1.CodeAt(at.Context, a.set.Fund.Address, nil)
	if err != nil || !bytes.Contains(code, selector[:4]) {
		return 0, err
	}
	fund, err := bindings.NewCheckpointFundCaller(a.set.Fund.Address, a.d.L1)
	if err != nil {
		return 0, err
	}
	seconds, err := fund.MAXAGE(at)
	if err != nil {
		return 0, err
	}
	return time.Duration(seconds.Int64()) * time.Second, nil
}

// inclusionTime is the time that is allowed for a transaction to be mined.
const inclusionTime = time.Minute

// isTooOldForFund reports whether the aggregator holds a block back, because the fund only pays for newer ones.
func (a *Aggregator) isTooOldForFund(b *types.Words, l1 *l1State) bool {
	return a.waitsForFund(l1) && a.lag == 0 && l1.fundMaxAge > 0 &&
		l1.now.Sub(blockTime(b)) > l1.fundMaxAge-inclusionTime
}

// waitsForFund reports whether the aggregator only posts checkpoints that a fund reimburses.
func (a *Aggregator) waitsForFund(l1 *l1State) bool { return l1.fund != nil && !a.set.Fund.PostUnpaid }

// decide is like Decide, but also holds back an old block that the light client would reject. It holds back checkpoints
// that the fund would not reimburse too, unless the light client is several intervals behind.
func (a *Aggregator) decide(s Situation, l1 *l1State) Decision {
	decision := Decide(a.set.Policy, s)
	switch {
	case decision.Post && s.Roots == 0 && a.oldBlocks.appliesTo(s.Best, l1):
		return Decision{Due: true, Why: "the light client does not accept another old block yet"}
	case !decision.Due || !a.waitsForFund(l1):
		return decision
	case s.Roots == 0 && a.lag == 0 && l1.now.Before(l1.fund.Due):
		return Decision{Why: "the fund's interval has not passed yet"}
	case s.Roots == 0 && a.isTooOldForFund(s.Best, l1):
		return Decision{Why: "the latest block is too old for the fund"}
	case s.InFlight > s.OnChain:
		// The pending transaction may be mined before it is replaced, and the fund would only pay for one of the two.
		return Decision{Due: true, Why: "a checkpoint is already pending"}
	default:
		return decision
	}
}

// routeThroughFund turns a call to the light client into a call to the fund, if one is configured.
func (a *Aggregator) routeThroughFund(job poster.Job, l1 *l1State) (poster.Job, error) {
	if l1.fund == nil {
		return job, nil
	}
	if l1.fund.LightClient != job.To {
		return job, fmt.Errorf("the checkpoint fund %s serves the light client %s instead of %s; check fund.address",
			a.set.Fund.Address, l1.fund.LightClient, job.To)
	}
	contract, err := bindings.CheckpointFundMetaData.GetAbi()
	if err != nil {
		return job, fmt.Errorf("read the checkpoint fund's ABI: %w", err)
	}
	data, err := contract.Pack("post", []byte(job.Data))
	if err != nil {
		return job, fmt.Errorf("encode the call to the checkpoint fund: %w", err)
	}
	// A checkpoint within 100 bytes of the size limit is posted directly, so that it cannot block the light client.
	if len(data) <= poster.MaxData {
		job.To, job.Data = a.set.Fund.Address, data
	}
	return job, nil
}

// fundMetrics only have values if a fund is configured.
type fundMetrics struct{ balance, payments *prometheus.GaugeVec }

func newFundMetrics(registry *prometheus.Registry) fundMetrics {
	m := fundMetrics{
		balance: prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "espresso_aggregator_fund_balance_ether",
			Help: "Balance of the fund that reimburses checkpoints, in ETH."}, []string{"fund"}),
		payments: prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "espresso_aggregator_fund_payments_left",
			Help: "Number of checkpoints that the fund can still reimburse, at its gas limit and the current gas " +
				"price."}, []string{"fund"}),
	}
	registry.MustRegister(m.balance, m.payments)
	return m
}

func (m *Metrics) observeFund(address common.Address, l1 *l1State) {
	if m == nil {
		return
	}
	terms := l1.fund.Terms
	balance, _ := l1.fund.Balance.Float64()
	baseFee, _ := l1.gasPrice.Float64()
	price := max(1, min(baseFee+float64(terms.MaxTip), float64(terms.MaxGasPrice)))
	m.fund.balance.WithLabelValues(address.Hex()).Set(balance / 1e18)
	m.fund.payments.WithLabelValues(address.Hex()).Set(balance / (price * float64(terms.MaxGas)))
}
