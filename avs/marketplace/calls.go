package marketplace

import (
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// Form encodes the creation of a group. Its sellers must be in ascending order.
func (c *Contract) Form(g Group) (poster.Call, error) { return c.call(nil, "form", g) }

// Sell encodes the sender's offer of its lot in a group. Group 0 ends the offer.
func (c *Contract) Sell(group uint32, reserve *big.Int) (poster.Call, error) {
	return c.call(nil, "offer", group, reserve)
}

// Bid encodes a bid for a bundle. In a lottery, its limit is twice its amount or twice the reserve price, whichever is
// higher.
func (c *Contract) Bid(group, period uint32, bundle uint8, wei *big.Int) (poster.Call, error) {
	return c.call(wei, "bid", group, period, bundle)
}

// Settle encodes the settlement of a sale.
func (c *Contract) Settle(group, period uint32) (poster.Call, error) {
	return c.call(nil, "settle", group, period)
}

// Refund encodes the credit of a losing bid to its buyer, who can then withdraw it.
func (c *Contract) Refund(t Ticket) (poster.Call, error) {
	return c.call(nil, "refund", t.Group, t.Period, t.Bundle, new(big.Int).SetUint64(t.Index))
}

// AddBond encodes a deposit into the sender's bond, which also cancels a notice.
func (c *Contract) AddBond(wei *big.Int) (poster.Call, error) { return c.call(wei, "bond") }

// GiveNotice encodes the start of the notice period of the sender's bond.
func (c *Contract) GiveNotice() (poster.Call, error) { return c.call(nil, "giveNotice") }

// Release encodes the release of the sender's bond after the notice period. The sender can then withdraw it.
func (c *Contract) Release() (poster.Call, error) { return c.call(nil, "release") }

// Withdraw encodes the withdrawal of everything that the sender is owed.
func (c *Contract) Withdraw(to common.Address) (poster.Call, error) {
	return c.call(nil, "withdraw", to)
}

// Expire encodes the end of a challenge that was not answered in time.
func (c *Contract) Expire(p Position) (poster.Call, error) {
	return c.call(nil, "expire", p.Preconfer, p.Round, p.Number)
}

func (c *Contract) call(wei *big.Int, method string, args ...any) (poster.Call, error) {
	contract, err := bindings.MarketplaceMetaData.GetAbi()
	if err != nil {
		return poster.Call{}, fmt.Errorf("read the marketplace's ABI: %w", err)
	}
	data, err := contract.Pack(method, args...)
	if err != nil {
		return poster.Call{}, fmt.Errorf("encode Marketplace.%s: %w", method, err)
	}
	return poster.Call{To: &c.Address, Data: data, Value: wei}, nil
}
