package enroll

import (
	"context"
	"fmt"
	"math/big"
	"strings"
	"unicode"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/contracts/bindings"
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

// unitOf reads a token's symbol and decimals. If the token lacks them, it uses the address and the smallest unit
// instead.
func unitOf(r *reader, token *bindings.DevTokenCaller, at common.Address) Unit {
	if r.err != nil {
		return Unit{}
	}
	symbol, err := token.Symbol(r.opts)
	if err != nil || len(symbol) > 20 || strings.ContainsFunc(symbol, func(c rune) bool {
		return !unicode.IsPrint(c)
	}) {
		symbol = "of token " + at.Hex()
	}
	decimals, err := token.Decimals(r.opts)
	if err != nil {
		return Unit{Symbol: "of the smallest unit of token " + at.Hex()}
	}
	return Unit{Symbol: symbol, Decimals: decimals}
}

// Unit returns the unit of the token in the operator's strategy.
func (o *Operator) Unit(ctx context.Context) (Unit, error) {
	if o.cfg.Strategy == beaconStrategy {
		return Unit{Symbol: "ETH", Decimals: 18}, nil
	}
	c, err := o.bind()
	if err != nil {
		return Unit{}, err
	}
	at, err := c.strategy.UnderlyingToken(&bind.CallOpts{Context: ctx})
	if err != nil {
		return Unit{}, fmt.Errorf("read the strategy's token: %w", revert.Explain(err))
	}
	return TokenUnit(ctx, o.chain, at)
}

// TokenUnit returns the unit of an ERC-20 token.
func TokenUnit(ctx context.Context, chain Chain, at common.Address) (Unit, error) {
	// The DevToken binding works for any token, because only its ERC-20 methods are used.
	token, err := bindings.NewDevTokenCaller(at, chain)
	if err != nil {
		return Unit{}, err
	}
	return unitOf(&reader{opts: &bind.CallOpts{Context: ctx}}, token, at), nil
}

// FormatUnits is the inverse of ParseUnits, without trailing zeros.
func FormatUnits(amount *big.Int, decimals uint8) string {
	if amount == nil {
		return "0"
	}
	sign, digits := "", new(big.Int).Abs(amount).String()
	if amount.Sign() < 0 {
		sign = "-"
	}
	if missing := int(decimals) + 1 - len(digits); missing > 0 {
		digits = strings.Repeat("0", missing) + digits
	}
	point := len(digits) - int(decimals)
	if fraction := strings.TrimRight(digits[point:], "0"); fraction != "" {
		return sign + digits[:point] + "." + fraction
	}
	return sign + digits[:point]
}
