package main

// This file chooses command lines, and checks that each one reaches the goal that its help states.

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/ethereum/go-ethereum/common"
)

// lifeCommand is a command line that has run, with the states around it.
type lifeCommand struct {
	w             *lifeWorld
	line          string
	before, after *lifeState
}

// command runs `espresso operator LINE --broadcast`, sometimes after a dry run.
func (w *lifeWorld) command(line string) {
	line = "operator " + strings.Join(strings.Fields(line), " ")
	if w.oneIn(6) {
		head := w.head()
		w.run(line)
		if w.count("command: dry run", true); w.head() != head {
			w.fault("the dry run of `%s` sent a transaction", line)
		}
	}
	w.checkedRun(line+" --broadcast", "")
}

// checkedRun runs a command line, and checks its result and the status for a goal. It returns the command's error.
func (w *lifeWorld) checkedRun(line, goal string) error {
	c := &lifeCommand{w: w, line: line, before: w.refresh()}
	err := w.run(line)
	w.checkStatus(goal)
	c.after = w.now
	name, _, _ := strings.Cut(strings.TrimPrefix(line, "operator "), " --")
	switch {
	case err != nil && c.after.nonce != c.before.nonce:
		c.fault("was rejected after it had sent a transaction: %v", err)
	case err != nil && c.isPossible(name):
		c.fault("was rejected although the contracts allow it: %v", err)
	case err != nil:
		w.count("rejected: "+name, true)
	default:
		c.checkUntouched(name)
		c.checkGoal(name)
		w.count("goal: "+name, c.after.nonce != c.before.nonce)
		for _, flag := range []string{"strategy", "set", "magnitude"} {
			w.count("goal: with --"+flag, c.has(flag) && c.after.nonce != c.before.nonce)
		}
	}
	return err
}

func (c *lifeCommand) fault(format string, args ...any) {
	c.w.t.Helper()
	c.w.fault("`%s` %s\nBefore it, the contracts held:\n%s", c.line, fmt.Sprintf(format, args...), c.before)
}

func (c *lifeCommand) has(flag string) bool {
	return slices.Contains(strings.Fields(c.line), "--"+flag)
}

func (c *lifeCommand) value(flag string) string {
	words := strings.Fields(c.line)
	if i := slices.Index(words, "--"+flag); i >= 0 {
		return words[i+1]
	}
	return ""
}

// number returns the value of a flag, or 0 if it is missing.
func (c *lifeCommand) number(flag string) float64 {
	number, _ := strconv.ParseFloat(c.value(flag), 64)
	return number
}

// selects reports whether the flags allow the command to use a strategy.
func (c *lifeCommand) selects(h lifeHolding) bool {
	if c.has("strategy") {
		return h.strategy.address == common.HexToAddress(c.value("strategy"))
	}
	return h.strategy.set != noSet && (!c.has("set") || h.strategy.set == int(c.number("set")))
}

// selection returns no flag, --set or --strategy for one of the strategies. It prefers those that have stake.
func (w *lifeWorld) selection(strategies []lifeStrategy) string {
	strategies = slices.DeleteFunc(strategies, func(s lifeStrategy) bool { return s.set == noSet })
	for _, s := range strategies {
		if w.now.in(s).hasStake() {
			strategies = append(strategies, s, s)
		}
	}
	s := oneOf(w, strategies...)
	return oneOf(w, "", "", fmt.Sprint(" --set ", s.set), fmt.Sprint(" --strategy ", s.address))
}

func (w *lifeWorld) register() {
	deposit, strategies := "", w.acceptedStrategies()
	inWallet := w.now.holding(func(h lifeHolding) bool { return !h.strategy.isNative() && h.wallet > 0 })
	if len(inWallet) > 0 && !w.oneIn(3) {
		deposit, strategies = " --deposit "+oneOf(w, "20", "40", "44", "44", "75.5"), w.tokenStrategies()
	}
	w.command("register" + deposit + oneOf(w, "", "", "", " --magnitude 0.8", " --magnitude 1") +
		w.selection(strategies))
}

// deposit raises the own stake in a token, often by less than a slash has taken.
func (w *lifeWorld) deposit() {
	s := oneOf(w, w.tokenStrategies()...)
	if s.set == noSet || w.now.in(w.liquidStrategy()).hasOwnStake() && w.oneIn(2) {
		s = w.liquidStrategy()
	}
	if !w.oneIn(4) {
		w.mint(s, w.self, weiOf(60))
	}
	own := math.Ceil(w.now.in(s).own)
	w.command(fmt.Sprint("stake --deposit ", oneOf(w, own+1, own+1, 10, 40, 64.5)) +
		oneOf(w, "", "", "", "", " --magnitude 0.9") + w.selection([]lifeStrategy{s}))
}

func (w *lifeWorld) changeAllocation() {
	fraction := oneOf(w, "0.25", "0.5", "0.75", "0.9")
	w.command(oneOf(w, "stake --magnitude "+fraction, "allocate --magnitude "+fraction, "allocate --magnitude 1",
		"deallocate --magnitude "+fraction, "deallocate --magnitude "+fraction, "deallocate") +
		w.selection(w.acceptedStrategies()))
}

func (w *lifeWorld) deregister() {
	w.command("deregister" + oneOf(w, "", "", " --withdraw", " --withdraw", " --keep-allocation", " --set 1",
		" --set 1 --withdraw"))
}

func (w *lifeWorld) queueWithdrawal() {
	amount := oneOf(w, "all", "all", "1", "8.25", "30")
	if oneOf(w, w.now.holding(lifeHolding.hasOwnStake)...).strategy.isNative() && !w.oneIn(4) {
		w.command("pod withdraw --amount " + amount)
		return
	}
	w.command("withdrawal queue " + strings.Replace("--amount "+amount, "--amount all", "--all", 1) +
		w.selection(w.acceptedStrategies()))
}

func (w *lifeWorld) completeWithdrawals() {
	w.command(oneOf(w, "withdrawal complete", "withdrawal complete", "withdrawal complete --as-shares", "pod withdraw"))
}

// addValidator deposits ETH that the pod does not know about until the validator is verified.
func (w *lifeWorld) addValidator() {
	w.writeDeposits(lifeOperator, 32)
	w.command("pod stake --deposit-data deposit_data.json")
}

func (w *lifeWorld) contest() { w.command("contest") }

// rotateKey replaces the key, and then changes operator.yaml as the command tells the user to.
func (w *lifeWorld) rotateKey() {
	file := fmt.Sprintf("keys/bls%d.json", len(w.history))
	key := w.newKey(file, fmt.Sprint("vault", len(w.history)))
	w.command("rotate-key --bls-password-file password --bls-keystore " + file + " --socket " + w.socket)
	if w.now.key == common.Hash(key.Public().Hash()) {
		w.shell.write("operator.yaml", strings.Replace(w.shell.read("operator.yaml"), w.keyFile, file, 1))
		w.key, w.keyFile = key, file
	}
}
