package fees

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/simulate"
	"github.com/espresso-avs/espresso/avs/steward"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

// Rewards is a payment of the AVS admin to the operators, for a period that has ended.
type Rewards struct {
	Token    common.Address
	Amount   string // A decimal number of whole tokens.
	From, To time.Time
	// CurrentStake divides the amount between the operator sets by today's stake, which needs no archive node.
	CurrentStake bool
	// Participation measures how much each operator signed in the period.
	Participation func() (*client.Participation, error)
}

// Plan divides the amount between the operators, and returns the steps that submit it to EigenLayer. It returns an
// error if the account lacks the tokens.
func (p Rewards) Plan(ctx context.Context, on txplan.Account, d *deploy.Deployment) ([]deploy.Step, error) {
	erc20, err := bindings.NewDevTokenCaller(p.Token, on.Chain) // Only the ERC-20 methods are used.
	if err != nil {
		return nil, err
	}
	opts := &bind.CallOpts{Context: ctx}
	decimals, err := erc20.Decimals(opts)
	if err != nil {
		return nil, fmt.Errorf("read the token %s: %w", p.Token, err)
	}
	r := steward.Rewards{Token: p.Token, Start: uint32(p.From.Unix()), Duration: uint32(p.To.Sub(p.From) / time.Second)}
	if r.Amount, err = enroll.ParseUnits(p.Amount, decimals); err != nil {
		return nil, fmt.Errorf("--amount: %w", err)
	}
	signed, err := p.Participation()
	if err != nil {
		return nil, err
	}
	on.Notef("%d certificates from %s to %s", signed.Blocks, p.From.Format(time.DateOnly), p.To.Format(time.DateOnly))
	warnOfMissingFullCertificates(on, signed)
	r.Signed = signed.Signed
	payout, err := p.payout(ctx, on, d, r)
	if err != nil {
		return nil, err
	}
	notePayout(on, payout, decimals)
	balance, err := erc20.BalanceOf(opts, on.Address)
	if err != nil {
		return nil, fmt.Errorf("read the token balance of %s: %w", on.Address, err)
	}
	if balance.Cmp(payout.Due) < 0 {
		return nil, fmt.Errorf("the rewards require %s tokens, but %s has only %s",
			enroll.FormatUnits(payout.Due, decimals), on.Address, enroll.FormatUnits(balance, decimals))
	}
	// If the Ethereum node cannot simulate transactions, the runner decides whether that is an error.
	if err := payout.Simulate(ctx, on.Chain, on.Address); !errors.Is(err, simulate.ErrUnavailable) {
		return payout.Steps, err
	}
	return payout.Steps, nil
}

// warnOfMissingFullCertificates warns if more than 5% of the samples had to be counted without late votes.
func warnOfMissingFullCertificates(on txplan.Account, p *client.Participation) {
	if missing := p.Blocks - p.Full; 20*missing > p.Blocks {
		on.Notef("Warning: the nodes have no full certificates for %d of the %d sampled blocks. Operators with slow "+
			"connections earn less for those blocks. Add the --url of more operators, unless the network ran a "+
			"protocol before 3 in this period.", missing, p.Blocks)
	}
}

func (p Rewards) payout(ctx context.Context, on txplan.Account, d *deploy.Deployment,
	r steward.Rewards) (payout *steward.Payout, err error) {
	on.Notef("Reading the stake of %d operators in both operator sets.", len(r.Signed))
	if p.CurrentStake {
		if r.Stakes, err = r.CurrentStakes(ctx, on.Chain, d); err != nil {
			return nil, err
		}
	}
	payout, err = r.Payout(ctx, on.Chain, d)
	if errors.Is(err, steward.ErrHistoryUnavailable) {
		return nil, fmt.Errorf("%w; use an archive node as --rpc, or add --current-stake", err)
	}
	return payout, err
}

func notePayout(on txplan.Account, p *steward.Payout, decimals uint8) {
	format := func(amount *big.Int) string { return enroll.FormatUnits(amount, decimals) }
	for _, s := range p.Shares {
		if s.Withheld.Sign() > 0 {
			on.Notef("%s  0 (%s withheld because it had no stake in either set)", s.Operator, format(s.Withheld))
			continue
		}
		on.Notef("%s  %s (set 0: %s, set 1: %s)", s.Operator, format(new(big.Int).Add(s.Sets[0], s.Sets[1])),
			format(s.Sets[0]), format(s.Sets[1]))
	}
	on.Notef("total to submit: %s", format(p.Due))
	for _, warning := range p.Warnings {
		on.Notef("warning: %s", warning)
	}
}
