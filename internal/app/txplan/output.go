package txplan

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/big"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/enroll"
)

// NothingSent is the last line of every dry run.
const NothingSent = "Nothing was sent. Add --broadcast to do it.\n"

// notSimulatedWarning follows a plan in which some transactions were not simulated, because they depend on earlier
// steps or the Ethereum node cannot simulate.
const notSimulatedWarning = "Some steps were not simulated, so they may fail. Gas marked \"about\" is typical for " +
	"the Osaka rules, and is about three times as high under Amsterdam.\n"

// Chain is the part of an Ethereum client that an Output needs.
type Chain interface {
	ethereum.ChainIDReader
	ethereum.GasPricer
	BalanceAt(ctx context.Context, account common.Address, block *big.Int) (*big.Int, error)
}

// Report is a plan that has been simulated or sent. Its texts are optional.
type Report struct {
	Chain Chain
	From  common.Address
	Steps []Step

	JSON    any    // The command's output for --json, unless the plan is exported.
	OneLine bool   // It prints JSON without indentation, for a command that was released with that format.
	Summary string // It describes the plan's effect, and is printed in every case.
	Done    string // It is printed if the steps were sent.
	Nothing string // It is printed if there are no steps.
	Next    string // It is printed after an export that does not complete the command.
}

// Output holds the flags that select how a plan is printed.
type Output struct {
	Command  string // The full name of the command.
	Sent     bool
	Export   bool
	JSON     bool
	SafeFile string // If it is set, an export also writes files for a Safe multisig.

	Writer io.Writer
	Note   func(message string) // It receives the text that must not be mixed with exported transactions.
}

// Print prints a plan as an export, as JSON, as a dry run or as a result.
func (o Output) Print(ctx context.Context, r Report) error {
	switch {
	case o.Export:
		return o.export(ctx, r)
	case o.JSON && r.OneLine:
		return json.NewEncoder(o.Writer).Encode(r.JSON)
	case o.JSON:
		return o.printJSON(r.JSON)
	case len(r.Steps) == 0:
		return o.printLines(r.Summary, r.Nothing)
	case o.Sent:
		return o.printLines(r.Summary, r.Done)
	default:
		return o.printLines(describe(ctx, r)+"\n", r.Summary, NothingSent)
	}
}

func (o Output) printJSON(value any) error {
	encoder := json.NewEncoder(o.Writer)
	encoder.SetIndent("", "  ")
	return encoder.Encode(value)
}

// printLines prints the texts that are not empty, and ends each one with a line break.
func (o Output) printLines(texts ...string) error {
	var b strings.Builder
	for _, text := range texts {
		if text != "" {
			b.WriteString(strings.TrimSuffix(text, "\n") + "\n")
		}
	}
	_, err := io.WriteString(o.Writer, b.String())
	return err
}

// describe lists the steps of a dry run, and their total cost.
func describe(ctx context.Context, r Report) string {
	b, total, warning := new(strings.Builder), uint64(0), ""
	for i, s := range r.Steps {
		fmt.Fprintf(b, "%d. %s\n   %s\n", i+1, s.Text, s.details())
		if s.Wait == nil && !s.Simulated {
			warning = notSimulatedWarning
		}
		total += s.Gas
	}
	fmt.Fprintf(b, "\ntotal gas: %d", total)
	if price, err := r.Chain.SuggestGasPrice(ctx); err == nil {
		cost := price.Mul(price, new(big.Int).SetUint64(total))
		fmt.Fprintf(b, ", or %s ETH at the current gas price", Ether(cost))
		warning += fundsWarning(ctx, r, cost)
	}
	return b.String() + "\n" + warning
}

// fundsWarning returns a warning if the account cannot pay for the gas and the values of a plan.
func fundsWarning(ctx context.Context, r Report, gas *big.Int) string {
	cost := new(big.Int).Set(gas)
	for _, s := range r.Steps {
		if s.Value != nil {
			cost.Add(cost, s.Value)
		}
	}
	balance, err := r.Chain.BalanceAt(ctx, r.From, nil)
	if err != nil || r.From == (common.Address{}) || balance.Cmp(cost) >= 0 {
		return ""
	}
	return fmt.Sprintf("Warning: account %s has only %s ETH, which is not enough. Send it at least %s ETH first.\n",
		r.From, Ether(balance), Ether(cost.Sub(cost, balance)))
}

func (s Step) details() string {
	text := "gas: unknown"
	switch w := s.Wait; {
	case w != nil && w.Until > 0:
		return fmt.Sprintf("wait: %d blocks, until block %d%s", w.Blocks, w.Until, About(w.Seconds))
	case w != nil:
		return fmt.Sprintf("wait: %d blocks after that%s", w.Blocks, About(w.Seconds))
	case s.Simulated:
		text = fmt.Sprintf("gas: %d (simulated)", s.Gas)
	case s.Gas > 0:
		text = fmt.Sprintf("gas: about %d", s.Gas)
	}
	if s.To != nil {
		text += "  to: " + s.To.Hex()
	}
	if s.Value != nil && s.Value.Sign() > 0 {
		text += "  with: " + Ether(s.Value) + " ETH"
	}
	return text
}

// Ether formats an amount of wei as a number of ETH.
func Ether(wei *big.Int) string { return enroll.FormatUnits(wei, 18) }

// About returns a remark such as ", about 2 hours" to append to a number of blocks, or "" if seconds is 0.
func About(seconds uint64) string {
	if seconds == 0 {
		return ""
	}
	return ", about " + enroll.About(time.Duration(seconds)*time.Second)
}
