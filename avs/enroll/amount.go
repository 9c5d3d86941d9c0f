package enroll

import (
	"context"
	"fmt"
	"math/big"
	"strings"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/eth/position"
)

// ParseUnits converts a decimal amount such as "32" or "0.25" to the token's smallest unit. It returns an error instead
// of rounding.
func ParseUnits(text string, decimals uint8) (*big.Int, error) {
	whole, fraction, _ := strings.Cut(text, ".")
	digits := whole + fraction
	if digits == "" || len(text) > 100 || strings.Trim(digits, "0123456789") != "" {
		return nil, fmt.Errorf("%q is not a valid amount: use digits and an optional decimal point", text)
	}
	if fraction = strings.TrimRight(fraction, "0"); len(fraction) > int(decimals) {
		return nil, fmt.Errorf("%q has more than %d decimals", text, decimals)
	}
	value, ok := new(big.Int).SetString("0"+whole+fraction+strings.Repeat("0", int(decimals)-len(fraction)), 10)
	if !ok {
		return nil, fmt.Errorf("%q is not a valid amount", text)
	}
	return value, nil
}

// Unit is a token's symbol and number of decimals.
type Unit struct {
	Symbol   string `json:"symbol"`
	Decimals uint8  `json:"decimals"`
}

// Format prints an amount with its unit, e.g. "0.25 stETH".
func (u Unit) Format(amount *big.Int) string { return FormatUnits(amount, u.Decimals) + " " + u.Symbol }

// Unit returns the unit of the token in the strategy into which the operator would deposit.
func (o *Operator) Unit(ctx context.Context) (Unit, error) {
	v, err := o.readState(ctx)
	if err != nil {
		return Unit{}, err
	}
	slots := v.ForDeposit(o.cfg.scope(), o.cfg.Deposit)
	if len(slots) == 0 {
		return Unit{}, errNoStrategy(o.cfg)
	}
	return Unit(slots[0].Strategy.Unit), nil
}

// TokenUnit returns the unit of an ERC-20 token.
func TokenUnit(ctx context.Context, chain Chain, at common.Address) (Unit, error) {
	// The DevToken binding works for any token, because only its ERC-20 methods are used.
	token, err := bindings.NewDevTokenCaller(at, chain)
	if err != nil {
		return Unit{}, err
	}
	return Unit(position.UnitOf(&bind.CallOpts{Context: ctx}, token, at)), nil
}

// FormatUnits is the inverse of ParseUnits, without trailing zeros.
func FormatUnits(amount *big.Int, decimals uint8) string {
	return position.FormatUnits(amount, decimals)
}
