package position

import (
	"fmt"
	"math/big"
	"strings"
	"unicode"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
)

// Amount is a number of a token's smallest unit. JSON encodes it as a string, because many parsers would round it.
type Amount struct{ *big.Int }

// MarshalJSON writes the decimal digits in quotes.
func (a Amount) MarshalJSON() ([]byte, error) { return []byte(`"` + FormatUnits(a.Int, 0) + `"`), nil }

// UnmarshalJSON is the inverse of MarshalJSON.
func (a *Amount) UnmarshalJSON(text []byte) error {
	value, ok := new(big.Int).SetString(strings.Trim(string(text), `"`), 10)
	if !ok {
		return fmt.Errorf("%s is not a valid amount", text)
	}
	a.Int = value
	return nil
}

// Unit is a token's symbol and number of decimals.
type Unit struct {
	Symbol   string `json:"symbol"`
	Decimals uint8  `json:"decimals"`
}

// Ether is the unit of native ETH.
var Ether = Unit{Symbol: "ETH", Decimals: 18}

// UnitOf reads a token's symbol and decimals. If the token lacks them, it uses the address and the smallest unit.
func UnitOf(opts *bind.CallOpts, token *bindings.DevTokenCaller, at common.Address) Unit {
	symbol, err := token.Symbol(opts)
	if err != nil || len(symbol) > 20 || strings.ContainsFunc(symbol, func(c rune) bool {
		return !unicode.IsPrint(c) || c == '`' // Advice encloses its commands in backquotes.
	}) {
		symbol = "of token " + at.Hex()
	}
	decimals, err := token.Decimals(opts)
	if err != nil {
		return Unit{Symbol: "of the smallest unit of token " + at.Hex()}
	}
	return Unit{Symbol: symbol, Decimals: decimals}
}

// shownDecimals is the precision of amounts in text. It hides the rounding between shares and tokens.
const shownDecimals = 6

// Format prints an amount with its unit, such as "0.25 stETH". It rounds the amount unless the result would be 0.
func (u Unit) Format(amount *big.Int) string {
	step := u.Step(shownDecimals)
	rounded := new(big.Int).Add(amount, new(big.Int).Rsh(step, 1))
	if rounded.Div(rounded, step).Mul(rounded, step).Sign() == 0 {
		rounded = amount
	}
	return FormatUnits(rounded, u.Decimals) + " " + u.Symbol
}

// Step returns the least amount that can be written with the given number of decimals.
func (u Unit) Step(decimals uint8) *big.Int {
	return new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(u.Decimals-min(u.Decimals, decimals))), nil)
}

// FormatUnits prints an amount as a number of whole tokens, exactly and without trailing zeros.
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

// FormatWeight prints a weight in ETH.
func FormatWeight(gwei uint64) string { return FormatUnits(new(big.Int).SetUint64(gwei), 9) + " ETH" }

// Percent prints part as a percentage of whole.
func Percent(part, whole uint64) string {
	if whole == 0 {
		return "0.00 %"
	}
	ratio := new(big.Rat).SetFrac(new(big.Int).SetUint64(part), new(big.Int).SetUint64(whole))
	return ratio.Mul(ratio, big.NewRat(100, 1)).FloatString(2) + " %"
}

// PriceShares is the number of shares whose price a Strategy stores. It is large enough that the price converts any
// real amount as the contract does.
var PriceShares = new(big.Int).Exp(big.NewInt(10), big.NewInt(36), nil)

// Tokens returns the current value of shares.
func (s *Strategy) Tokens(shares *big.Int) *big.Int {
	tokens := new(big.Int).Add(s.Price, common.Big1) // The contract has rounded the price down.
	return tokens.Mul(tokens, shares).Quo(tokens, PriceShares)
}

// SharesFor returns the shares that tokens buy.
func (s *Strategy) SharesFor(tokens *big.Int) *big.Int {
	if s.Price.Sign() == 0 {
		return new(big.Int)
	}
	shares := new(big.Int).Mul(tokens, PriceShares)
	return shares.Quo(shares, s.Price)
}

// Portion returns the part of an amount that a magnitude allocates.
func (s *Strategy) Portion(amount *big.Int, magnitude uint64) *big.Int {
	return scale(amount, magnitude, s.MaxMagnitude)
}

// Total returns the operator's own and delegated tokens.
func (s *Strategy) Total() *big.Int { return s.Tokens(s.Shares) }

// dust returns the largest amount that rounding between tokens and shares can lose. That is a few shares' worth, and at
// least 1,000 wei of a token with 18 decimals.
func (s *Strategy) dust() *big.Int {
	few := new(big.Int).Add(s.Tokens(big.NewInt(3)), big.NewInt(3))
	if step := s.Unit.Step(15); step.Cmp(few) > 0 {
		return step
	}
	return few
}

func (s *Strategy) hasOwn() bool { return s.Own.Cmp(s.dust()) > 0 }

func (s *Strategy) hasDelegated() bool { return s.Delegated.Cmp(s.dust()) > 0 }

// Missing returns the tokens that must be deposited for the own stake to reach a target. It ignores a difference that
// rounding can have caused, both from the own stake and from the wallet.
func (s *Strategy) Missing(target *big.Int) *big.Int {
	missing := new(big.Int).Sub(target, s.Own.Int)
	if missing.Sign() < 0 || missing.Cmp(s.dust()) <= 0 && s.Own.Sign() > 0 {
		return new(big.Int)
	}
	short := new(big.Int).Sub(missing, s.Wallet.Int)
	if short.Sign() > 0 && short.Cmp(s.dust()) <= 0 && s.Wallet.Sign() > 0 {
		return s.Wallet.Int
	}
	return missing
}

// scale returns amount * part / whole, rounded down, or 0 if whole is 0.
func scale(amount *big.Int, part, whole uint64) *big.Int {
	if whole == 0 {
		return new(big.Int)
	}
	out := new(big.Int).Mul(amount, new(big.Int).SetUint64(part))
	return out.Quo(out, new(big.Int).SetUint64(whole))
}
