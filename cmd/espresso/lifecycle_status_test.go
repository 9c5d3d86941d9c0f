package main

import (
	"encoding/json"
	"fmt"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/common"
)

// lifeStatus is the output of `operator status --json`, as a user's script would decode it.
type lifeStatus struct {
	Block      uint64
	IsOperator bool `json:"is_operator"`
	Member     bool
	Weight     uint64 `json:"weight_gwei"`
	Minimum    uint64 `json:"minimum_weight_gwei"`
	Ejection   uint64 `json:"ejection_after_block"`
	Strategy   common.Address
	Exact      struct {
		Deposited lifeAmount
		Ether     lifeAmount `json:"ether_wei"`
	}
	Goal     string
	Next     []string
	Steps    []lifeStep
	Position struct {
		Sets []struct {
			ID                int
			Member, Slashable bool
			SlashableUntil    uint64 `json:"slashable_until_block"`
		}
		Strategies  []lifeStatusStrategy
		Withdrawals []lifeStatusWithdrawal
		Pod         struct {
			Address          common.Address
			Validators       uint64
			Balance, Payable lifeAmount
			OpenCheckpoint   bool `json:"open_checkpoint"`
		}
		Slashes []lifeSlash
	}
}

type lifeStep struct {
	Text, Command string
	FromBlock     uint64 `json:"from_block"`
	ByBlock       uint64 `json:"by_block"`
	Time          time.Time
	Needs         struct {
		Token  common.Address
		Amount lifeAmount
	}
	Beacon bool
}

type lifeStatusStrategy struct {
	Strategy, Token                   common.Address
	Sets                              []int `json:"operator_sets"`
	Wallet, Own, Delegated, Slashable lifeAmount
	Maximum                           uint64 `json:"max_magnitude,string"`
	Allocations                       []struct {
		AVS         common.Address
		Set         int    `json:"operator_set"`
		Magnitude   uint64 `json:"magnitude,string"`
		Pending     int64  `json:"pending_magnitude,string"`
		EffectBlock uint64 `json:"effect_block"`
		Amount      lifeAmount
	}
}

type lifeStatusWithdrawal struct {
	Ready uint64 `json:"ready_from_block"`
	Parts []struct {
		Strategy common.Address
		Amount   lifeAmount
	}
}

// lifeSlash is a slash by this AVS in one set.
type lifeSlash struct {
	Block uint64
	Set   int `json:"operator_set"`
}

// lifeAmount decodes a string with a number of wei.
type lifeAmount struct {
	wei    *big.Int
	tokens float64
}

func (a *lifeAmount) UnmarshalText(text []byte) error {
	a.wei = new(big.Int)
	err := a.wei.UnmarshalText(text)
	a.tokens = wholeTokens(a.wei)
	return err
}

// checkStatus reads the contracts, and compares the status for a goal with them. An empty goal selects the default.
func (w *lifeWorld) checkStatus(goal string) (status lifeStatus) {
	s, line := w.refresh(), "operator status --json"
	if known, ok := w.statuses[goal]; ok {
		return known
	}
	defer func(goal string) { w.statuses[goal] = status }(goal)
	switch {
	case goal != "":
		line += " --goal " + goal
	case s.joined && !s.sets[0].member:
		goal = "withdraw"
	default:
		goal = "vote"
	}
	stdout, stderr, err := w.execute(line)
	if err == nil {
		err = json.Unmarshal([]byte(stdout), &status)
	}
	if err != nil {
		w.fault("`%s`: %v\n%s%s", line, err, stderr, stdout)
	}
	var d lifeDifferences
	d.same("goal", status.Goal, goal)
	d.same("minimum_weight_gwei", status.Minimum, w.minimum)
	d.compareOperator(status, s)
	d.compareWithdrawals(status.Position.Withdrawals, s.withdrawals)
	d.compareSteps(status, s)
	for _, h := range s.holdings {
		w.compareHolding(&d, status, h)
	}
	w.compareSlashes(&d, status)
	if len(d) > 0 {
		w.fault("status disagrees with the contracts: %s\n%s", strings.Join(d, "; "), stdout)
	}
	w.countState()
	return status
}

// lifeDifferences lists the fields of a status that are wrong.
type lifeDifferences []string

func (d *lifeDifferences) same(field string, got, want any) {
	if fmt.Sprint(got) != fmt.Sprint(want) {
		*d = append(*d, fmt.Sprintf("%s is %+v, want %+v", field, got, want))
	}
}

func (d *lifeDifferences) amount(field string, got lifeAmount, want float64) {
	if !nearly(got.tokens, want) {
		d.same(field, got.tokens, want)
	}
}

func (d *lifeDifferences) compareOperator(status lifeStatus, s *lifeState) {
	d.same("block", status.Block, s.block)
	d.same("is_operator", status.IsOperator, s.operator)
	d.same("member", status.Member, s.sets[0].member)
	d.same("weight_gwei", status.Weight, s.weight)
	d.same("ejection_after_block", status.Ejection, s.ejection)
	d.same("the number of sets", len(status.Position.Sets), len(s.sets))
	for _, set := range status.Position.Sets {
		d.same(fmt.Sprint("set ", set.ID), lifeSet{set.Member, set.Slashable, set.SlashableUntil}, s.sets[set.ID])
	}
	pod := status.Position.Pod
	d.same("pod.address", pod.Address, s.pod.address)
	d.same("pod.validators", pod.Validators, s.pod.validators)
	d.same("pod.open_checkpoint", pod.OpenCheckpoint, s.pod.openCheckpoint)
	d.amount("pod.balance", pod.Balance, s.pod.balance)
	d.amount("pod.payable", pod.Payable, s.pod.payable)
}

func (w *lifeWorld) compareHolding(d *lifeDifferences, status lifeStatus, h lifeHolding) {
	name := h.strategy.symbol
	if status.Strategy == h.strategy.address {
		d.amount("deposited", status.Exact.Deposited, h.own)
	}
	i := slices.IndexFunc(status.Position.Strategies,
		func(s lifeStatusStrategy) bool { return s.Strategy == h.strategy.address })
	if i < 0 { // A strategy of neither set may be missing if it has no own stake.
		d.same(name+" is listed", false, h.strategy.set != noSet || h.hasOwnStake())
		return
	}
	got := status.Position.Strategies[i]
	d.same(name+" token", got.Token, h.strategy.token)
	d.same(name+" operator_sets", got.Sets,
		slices.DeleteFunc([]int{h.strategy.set}, func(id int) bool { return id == noSet }))
	d.same(name+" max_magnitude", got.Maximum, h.maximum)
	if h.strategy.isNative() {
		got.Wallet = status.Exact.Ether
	}
	d.amount(name+" wallet", got.Wallet, h.wallet)
	d.amount(name+" own", got.Own, h.own)
	d.amount(name+" delegated", got.Delegated, h.delegated)
	d.amount(name+" slashable", got.Slashable, h.slashable)
	var here, elsewhere lifeAllocation
	for _, a := range got.Allocations {
		switch found := (lifeAllocation{a.Magnitude, a.Pending, a.EffectBlock}); {
		case a.AVS == w.d.EspressoAVS && a.Set == h.strategy.set:
			here = found
		case a.AVS == w.otherSet().Avs && a.Set == 0:
			elsewhere = found
		default:
			d.same(name+" has an allocation that", a, "none")
		}
		d.amount(name+" allocated amount", a.Amount, h.stake()*h.fraction(a.Magnitude))
	}
	d.same(name+" allocation to this AVS", here, h.here)
	if h.elsewhere.exists() || elsewhere.exists() { // After a full slash, only the block of a change may remain.
		d.same(name+" allocation to the other AVS", elsewhere, h.elsewhere)
	}
}

func (d *lifeDifferences) compareWithdrawals(got []lifeStatusWithdrawal, want []lifeWithdrawal) {
	d.same("the number of withdrawals", len(got), len(want))
	for _, withdrawal := range want {
		listed := slices.ContainsFunc(got, func(g lifeStatusWithdrawal) bool {
			same := g.Ready == withdrawal.ready && len(g.Parts) == len(withdrawal.parts)
			for _, part := range g.Parts {
				amount, ok := withdrawal.parts[part.Strategy]
				same = same && ok && nearly(part.Amount.tokens, amount)
			}
			return same
		})
		d.same(fmt.Sprintf("the listing of withdrawal %v", withdrawal), listed, true)
	}
}

func (d *lifeDifferences) compareSteps(status lifeStatus, s *lifeState) {
	d.same("the length of next", len(status.Next), len(status.Steps))
	for _, step := range status.Steps {
		if step.FromBlock > s.block || step.ByBlock > s.block {
			d.same(fmt.Sprintf("the lack of a time in %q", step.Text), step.Time.IsZero(), false)
		}
	}
	if status.Goal == "vote" && s.ejection > 0 {
		d.same("the presence of a step with the ejection's deadline",
			slices.ContainsFunc(status.Steps, func(step lifeStep) bool { return step.ByBlock == s.ejection }), true)
	}
}

// compareSlashes requires the slashes of the last window, and accepts older ones.
func (w *lifeWorld) compareSlashes(d *lifeDifferences, status lifeStatus) {
	for _, slash := range status.Position.Slashes {
		d.same(fmt.Sprintf("the existence of slash %+v", slash), true, slices.Contains(w.slashes, slash))
	}
	for _, slash := range w.slashes {
		if slash.Block+lifeWindow > w.now.block {
			d.same(fmt.Sprintf("the listing of slash %+v", slash),
				slices.Contains(status.Position.Slashes, slash), true)
		}
	}
}

// countState records the kinds of state in which the status was checked.
func (w *lifeWorld) countState() {
	s := w.now
	member := s.sets[0].member
	w.count("status: checked", true)
	w.count("status: member below the minimum", member && s.weight < w.minimum)
	w.count("status: ejection pending", s.ejection > 0)
	w.count("status: left, still slashable", !member && s.sets[0].slashable)
	w.count("status: member with an allocation delay", member && s.delay > 0)
	w.count("status: member without own stake", member && len(s.holding(lifeHolding.hasOwnStake)) == 0)
	w.count("status: queued withdrawal", len(s.withdrawals) > 0)
	var weighted [2]bool
	for _, h := range s.holdings {
		if h.strategy.set == noSet {
			w.count("status: stake in a strategy of no set", h.hasOwnStake())
			continue
		}
		weighted[h.strategy.set] = weighted[h.strategy.set] || h.weightAt(h.here.planned()) > lifeDust
		w.count("status: pod allocated", h.strategy.isNative() && h.hasOwnStake() && h.here.current > 0)
		w.count("status: delegated stake", h.delegated > lifeDust)
		w.count("status: slashed own stake", h.maximum < 1e18 && h.hasOwnStake())
		w.count("status: fully slashed strategy", h.maximum == 0)
		w.count("status: slashable withdrawal", h.queued > 0 && h.slashable > 0)
		w.count("status: allocation pending", h.here.pending > 0)
		w.count("status: deallocation pending", h.here.pending < 0)
		w.count("status: allocated to both AVSs", h.here.exists() && h.elsewhere.exists())
	}
	w.count("status: member with weight in both sets", member && weighted[0] && weighted[1])
	w.count("status: member with weight in set 1 only", member && !weighted[0] && weighted[1])
}
