package fees

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/market"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

// Market is a connection to the builders' escrow, and to the deprecated auction of ordering rights.
type Market struct {
	chain  *ethclient.Client
	d      *deploy.Deployment
	escrow *bindings.BuilderEscrow
	market *bindings.SequencingMarket
}

// OpenMarket returns the market of a deployment, or an error if it has none.
func OpenMarket(chain *ethclient.Client, d *deploy.Deployment) (m *Market, err error) {
	if d.Escrow == (common.Address{}) || d.Market == (common.Address{}) {
		return nil, errors.New("this network has no market: the deployment file lacks builder_escrow or " +
			"sequencing_market")
	}
	m = &Market{chain: chain, d: d}
	if m.escrow, err = bindings.NewBuilderEscrow(d.Escrow, chain); err == nil {
		m.market, err = bindings.NewSequencingMarket(d.Market, chain)
	}
	return m, err
}

// Deposit adds to a builder's deposit.
func (m *Market) Deposit(builder common.Address, wei *big.Int) txplan.Request {
	text := "add to the deposit of the builder " + builder.Hex()
	return txplan.Request{Text: text, Encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
		opts.Value = wei
		return m.escrow.Deposit(opts, builder)
	}}
}

// ForceDeposit adds to the sender's deposit, although the sender has a balance in the escrow that this one replaced.
func (m *Market) ForceDeposit(wei *big.Int) txplan.Request {
	text := "add to the builder's deposit, despite a balance in the replaced escrow"
	return txplan.Request{Text: text, Encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
		escrow, err := bindings.NewSuccessorEscrow(m.d.Escrow, m.chain)
		if err != nil {
			return nil, err
		}
		if _, err := escrow.PREDECESSOR(&bind.CallOpts{Context: opts.Context}); err != nil {
			return nil, fmt.Errorf("read which escrow this one has replaced (if it is the network's first escrow, "+
				"remove --despite-old-balance): %w", err)
		}
		opts.Value = wei
		return escrow.ForceDeposit(opts)
	}}
}

// Leave queues a withdrawal from the sender's deposit.
func (m *Market) Leave(wei *big.Int) txplan.Request {
	text := fmt.Sprintf("queue a withdrawal of %s ETH from the builder's deposit", txplan.Ether(wei))
	return txplan.Request{Text: text, Encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
		return m.escrow.Leave(opts, wei)
	}}
}

// Withdraw completes the sender's queued withdrawal.
func (m *Market) Withdraw() txplan.Request {
	text := "complete the withdrawal from the builder's deposit"
	return txplan.Request{Text: text, Encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
		return m.escrow.Withdraw(opts, opts.From)
	}}
}

// Settle pays the fee of a finalized block to its proposer.
func (m *Market) Settle(nodes *client.Client, height types.Height) txplan.Request {
	text := fmt.Sprintf("pay the fee of block %d to its proposer", height)
	return txplan.Request{Text: text, Encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
		return market.Settle(opts.Context, opts, m.chain, m.d, nodes, height)
	}}
}

// Collect pays out the fees that the sender has earned as an operator.
func (m *Market) Collect() txplan.Request {
	text := "collect the operator's fees"
	return txplan.Request{Text: text, Encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
		return m.escrow.Collect(opts, opts.From)
	}}
}

// MarketStatus is the JSON output of `market show`.
type MarketStatus struct {
	Account      common.Address `json:"account"`
	Deposit      string         `json:"deposit_eth"`   // The builder's deposit.
	Available    string         `json:"available_eth"` // The part of the deposit that can back new offers.
	Earned       string         `json:"earned_eth"`    // The operator's uncollected fees.
	Refunds      string         `json:"refunds_eth"`   // Losing bids that can be withdrawn.
	Period       uint64         `json:"tenure"`        // The current period of the auction for ordering rights.
	PeriodBlocks uint64         `json:"tenure_blocks"`
}

// Status reads an account's balances.
func (m *Market) Status(ctx context.Context, at common.Address) (*MarketStatus, error) {
	opts := &bind.CallOpts{Context: ctx}
	s := &MarketStatus{Account: at}
	account, err := m.escrow.Accounts(opts, at)
	if err != nil {
		return nil, err
	}
	s.Deposit = enroll.FormatUnits(account.Balance, 18)
	for _, one := range []struct {
		read func(*bind.CallOpts, common.Address) (*big.Int, error)
		to   *string
	}{{m.escrow.Available, &s.Available}, {m.escrow.Earned, &s.Earned}, {m.market.Refunds, &s.Refunds}} {
		wei, err := one.read(opts, at)
		if err != nil {
			return nil, err
		}
		*one.to = enroll.FormatUnits(wei, 18)
	}
	if s.Period, err = m.market.Current(opts); err != nil {
		return nil, err
	}
	s.PeriodBlocks, err = m.market.TENURE(opts)
	return s, err
}
