package daemon

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/market"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/operator/builders"
)

const (
	// depositInterval is the time between two reads of a builder's own voucher deposit.
	depositInterval = 15 * time.Second
	// redemptionInterval is the time between two searches for redeemed vouchers.
	redemptionInterval = time.Minute
)

// payments holds the vouchers that a builder receives and signs. Its Payments are nil if the builder accepts no bids.
type payments struct {
	*builders.Payments
	l1       *chain.Chain
	deposits vouchers.Deposits
	maxLoss  uint64 // In gwei.
	log      zerolog.Logger
	unusable atomic.Bool // Set if the builder's deposit is empty or is being withdrawn.
}

// openPayments opens a builder's voucher directory, if it has one.
func openPayments(cfg *builders.Config, account vouchers.Account, log zerolog.Logger) (_ *payments, err error) {
	p := &payments{maxLoss: cfg.Bids.MaxLossGwei, log: log}
	if cfg.Bids.VoucherDir == "" {
		return p, nil
	}
	if p.maxLoss == 0 {
		return nil, InputError{errors.New("bids.max_loss_gwei is 0, so the builder would reject every bid; set the " +
			"amount that it may lose, or leave bids.voucher_dir empty")}
	}
	d, err := deploy.Load(cfg.Deployment)
	if err != nil {
		return nil, err
	}
	if d.Vouchers == (common.Address{}) {
		return nil, InputError{errors.New("bids.voucher_dir is set, but the deployment file has no vouchers " +
			"contract; add its address under the key \"vouchers\", or leave bids.voucher_dir empty")}
	}
	if p.l1, err = chain.New(chain.Config{URLs: cfg.L1RPC, ChainID: d.ChainID, Log: log}); err != nil {
		return nil, err
	}
	p.deposits = market.NewVoucherReader(p.l1, d)
	p.Payments = &builders.Payments{MarginPercent: cfg.Bids.MarginPercent, Fetch: cfg.Bids.FetchPending}
	if p.Payer, err = vouchers.OpenPayer(cfg.Bids.VoucherDir, p.deposits.Contract(), account); err == nil {
		p.Payee, err = vouchers.OpenPayee(vouchers.PayeeConfig{Dir: cfg.Bids.VoucherDir, Self: account.Address(),
			Deposits: p.deposits, Now: time.Now})
	}
	if err == nil {
		p.Limit, err = builders.OpenLossLimit(cfg.Bids.VoucherDir, p.maxLoss, p.Payer, p.deposits)
	}
	if err != nil {
		p.close()
		return nil, fmt.Errorf("bids.voucher_dir: %w", err)
	}
	return p, nil
}

// close releases the directory and the L1 connection. Every voucher is already on disk, so it reports no error.
func (p *payments) close() {
	if p.Payments == nil {
		return
	}
	if p.Payer != nil {
		_ = p.Payer.Close()
	}
	if p.Payee != nil {
		_ = p.Payee.Close()
	}
	p.l1.Close()
}

// watchDeposit reads the builder's own deposit until ctx ends. A failed read keeps the last result, because the health
// check already reports an unreachable Ethereum endpoint.
func (p *payments) watchDeposit(ctx context.Context) error {
	for p.Payments != nil {
		self := p.Payer.Account().Address()
		if d, err := p.deposits.Deposit(ctx, self, self); err == nil {
			p.unusable.Store(d.BalanceGwei == 0 || d.Leaving)
		}
		if err := clock.Sleep(ctx, depositInterval); err != nil {
			return err
		}
	}
	return nil
}

// watchRedemptions passes redeemed vouchers to the loss limit until ctx ends.
func (p *payments) watchRedemptions(ctx context.Context) error {
	for p.Payments != nil {
		if err := p.Limit.Refresh(ctx); err != nil && ctx.Err() == nil {
			p.log.Warn().Err(err).Msg("failed to count redeemed vouchers; they still count toward bids.max_loss_gwei")
		}
		if err := clock.Sleep(ctx, redemptionInterval); err != nil {
			return err
		}
	}
	return nil
}

// check adds the state of the builder's deposit and of its loss limit to a health check.
func (p *payments) check(others health.Check) health.Check {
	return func() []health.Problem {
		problems := others()
		if p.unusable.Load() {
			problems = append(problems, health.Problem{Reason: "deposit", Detail: "the builder's voucher deposit is " +
				"empty or is being withdrawn, so leaders reject its offers; run `espresso vouchers deposit`"})
		}
		if p.Payments != nil && p.Limit.UncollectedGwei() >= p.maxLoss-p.maxLoss/10 {
			problems = append(problems, health.Problem{Reason: "deposit", Detail: "the builder has used 90% of " +
				"bids.max_loss_gwei, and pays no leader beyond it; run `espresso vouchers redeem`"})
		}
		return problems
	}
}
