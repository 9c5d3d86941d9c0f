package fees

import (
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/internal/app/txplan"
)

// Lot is the right to order a namespace for one period of the deprecated auction.
type Lot struct {
	Seller    common.Address
	Namespace uint64
	Period    uint64
}

// Sell offers the right to order a namespace, or changes its terms.
func (m *Market) Sell(namespace uint64, payee common.Address, reserve *big.Int) txplan.Request {
	text := fmt.Sprintf("offer namespace %d for at least %s ETH, paid to %s", namespace, txplan.Ether(reserve), payee)
	return txplan.Request{Text: text, Encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
		return m.market.Offer(opts, namespace, payee, reserve)
	}}
}

// Bid bids for a lot.
func (m *Market) Bid(lot Lot, wei *big.Int) txplan.Request {
	text := fmt.Sprintf("bid for period %d of namespace %d", lot.Period, lot.Namespace)
	return txplan.Request{Text: text, Encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
		opts.Value = wei
		return m.market.Bid(opts, lot.Seller, lot.Namespace, lot.Period)
	}}
}

// CollectSale pays the winning bid for a lot to the seller's payee.
func (m *Market) CollectSale(lot Lot) txplan.Request {
	text := fmt.Sprintf("collect the winning bid for period %d of namespace %d", lot.Period, lot.Namespace)
	return txplan.Request{Text: text, Encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
		return m.market.Collect(opts, lot.Seller, lot.Namespace, lot.Period)
	}}
}

// Refund withdraws the sender's losing bids, and the payments that its payee rejected.
func (m *Market) Refund() txplan.Request {
	text := "withdraw losing bids and rejected payments"
	return txplan.Request{Text: text, Encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
		return m.market.Withdraw(opts, opts.From)
	}}
}
