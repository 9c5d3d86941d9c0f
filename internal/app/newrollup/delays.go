package newrollup

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/internal/configfile/parse"
)

const day = 24 * time.Hour

// maxDelay is the longest value that is accepted for any of a rollup's waiting periods. Anything longer is a mistake,
// and would lock funds for years.
const maxDelay = 365 * day

// Delays are the waiting periods that the user requests for a rollup and its bridge, such as the one before
// withdrawals. Zero selects the default, which depends on the network.
type Delays struct {
	Deadline    time.Duration
	Outage      time.Duration
	Exit        time.Duration
	Stall       time.Duration
	Replacement time.Duration
	// RaiseToMin raises a delay that is too short to its minimum, instead of rejecting it.
	RaiseToMin bool
}

// Delay is the chosen value of one of a rollup's waiting periods, with the explanation that a dry run prints.
type Delay struct {
	Flag    string `json:"flag"`
	Blocks  uint64 `json:"l1_blocks"`
	Seconds uint64 `json:"seconds"`
	Default bool   `json:"default"` // the value was derived from the network, not requested
	// MinBlocks is the lowest value that the network and the other delays allow.
	MinBlocks uint64 `json:"min_l1_blocks"`
	Meaning   string `json:"meaning"`
	Rule      string `json:"default_rule"`
}

// ChosenDelays are the waiting periods of a planned rollup and its bridge, with the defaults filled in.
type ChosenDelays struct {
	Deadline    Delay `json:"deadline"`
	Outage      Delay `json:"outage"`
	Exit        Delay `json:"exit_delay"`
	Stall       Delay `json:"stall_delay"`
	Replacement Delay `json:"replacement_delay"`
}

// List returns the delays in the order in which they depend on each other.
func (c *ChosenDelays) List() []Delay {
	return []Delay{c.Deadline, c.Outage, c.Exit, c.Stall, c.Replacement}
}

// delayRule holds the default and the bounds of one of a rollup's waiting periods, in L1 blocks.
type delayRule struct {
	flag, meaning string
	preferred     uint64 // the default, unless it is less than twice the minimum
	explanation   string // how preferred is derived
	minimum       uint64
	tooShort      string // what goes wrong below the minimum
	maximum       uint64 // 0 if only maxDelay applies
	tooLong       string
}

// chooseDelays fills in the defaults, and adds an error to errs for each value that is out of bounds.
func chooseDelays(want Delays, n *Network, errs *configfile.Faults) ChosenDelays {
	var c ChosenDelays
	choose := func(r delayRule, d time.Duration) Delay {
		if want.RaiseToMin && d > 0 {
			d = max(d, n.Duration(r.minimum))
		}
		return r.choose(d, n, errs)
	}
	c.Deadline = choose(deadlineRule(n), want.Deadline)
	c.Outage = choose(outageRule(n), want.Outage)
	c.Exit = choose(exitRule(n), want.Exit)
	c.Stall = choose(stallRule(n, &c), want.Stall)
	c.Replacement = choose(replacementRule(n, &c), want.Replacement)
	errs.Check(n.CheckpointAge <= c.Outage.Blocks/2, "the last checkpoint is %s old, which is more than half of "+
		"--outage; wait until the sequencer and its aggregator are running normally",
		FormatDuration(n.Duration(n.CheckpointAge)))
	return c
}

func deadlineRule(n *Network) delayRule {
	return delayRule{
		flag: "deadline",
		meaning: "Deposits and forced transactions are executed after this time, even if every leader censors " +
			"them.",
		preferred:   max(3*n.Finality, n.blocks(30*time.Second)),
		explanation: "3 times the finality delay, and at least 30 seconds",
		minimum:     n.Finality + (n.Finality+1)/2,
		tooShort:    "rollup blocks would often have to wait for Ethereum's finality",
	}
}

func outageRule(n *Network) delayRule {
	return delayRule{
		flag: "outage",
		meaning: "If no checkpoint arrives for this long, the rollup rolls back to the last one and continues from " +
			"its inbox on Ethereum.",
		preferred:   min(max(12*n.latency(), n.blocks(5*time.Minute)), n.SlashableWindow/2),
		explanation: "12 times the checkpoint latency, at least 5 minutes, and at most half the slashable window",
		minimum:     2 * n.latency(),
		tooShort:    "a checkpoint that is slightly late would roll back blocks before a rollup node could post one",
		maximum:     n.SlashableWindow,
		tooLong: "the operators could withdraw their stake and prune their blocks before the rollup detects an " +
			"outage",
	}
}

func exitRule(n *Network) delayRule {
	return delayRule{
		flag:        "exit-delay",
		meaning:     "Withdrawals wait this long after a state root is accepted. Attesters can retract it meanwhile.",
		preferred:   n.SlashableWindow / 14,
		explanation: "1/14 of the slashable window",
		minimum:     n.Finality,
		tooShort:    "a state root could be used before its acceptance is final",
	}
}

func stallRule(n *Network, c *ChosenDelays) delayRule {
	return delayRule{
		flag: "stall-delay",
		meaning: "If no new state root is accepted for this long, deposits close and the guardian can propose new " +
			"attesters.",
		preferred:   4 * c.Exit.Blocks,
		explanation: "4 times the exit delay",
		minimum:     max(2*c.Exit.Blocks, c.Outage.Blocks+2*n.latency()+c.Exit.Blocks),
		tooShort: "it must be twice the exit delay, and must cover an outage, an attestation and the exit delay so " +
			"that working attesters never count as stalled",
	}
}

func replacementRule(n *Network, c *ChosenDelays) delayRule {
	return delayRule{
		flag: "replacement-delay",
		meaning: "New attesters take over this long after they are proposed. Users can withdraw meanwhile, unless " +
			"the bridge is stalled.",
		preferred:   n.SlashableWindow,
		explanation: "the slashable window",
		minimum:     max(2*c.Exit.Blocks, c.Deadline.Blocks+c.Outage.Blocks+2*n.latency()+c.Exit.Blocks),
		tooShort: "it must be twice the exit delay, and must cover the deadline, an outage, an attestation and the " +
			"exit delay so that a censored user can withdraw in time",
	}
}

func (r delayRule) choose(want time.Duration, n *Network, errs *configfile.Faults) Delay {
	maximum, tooLong := min(n.blocks(maxDelay), math.MaxUint32), "funds could be locked for years"
	if r.maximum > 0 && r.maximum < maximum {
		maximum, tooLong = r.maximum, r.tooLong
	}
	d := Delay{Flag: r.flag, Default: want == 0, MinBlocks: r.minimum, Meaning: r.meaning, Rule: r.explanation}
	if d.Default {
		if r.preferred < 2*r.minimum {
			r.preferred, d.Rule = 2*r.minimum, "twice the minimum"
		}
		d.Blocks = min(n.blocks(roundUp(n.Duration(r.preferred))), maximum)
	} else {
		d.Blocks = n.blocks(max(want, 0))
	}
	d.Seconds = d.Blocks * n.SlotSeconds
	value := FormatDuration(n.Duration(d.Blocks))
	errs.Check(d.Blocks >= r.minimum, "--%s %s is too short: %s; the minimum is %s", r.flag, value, r.tooShort,
		FormatDuration(n.Duration(r.minimum)))
	errs.Check(d.Blocks <= maximum, "--%s %s is too long: %s; the maximum is %s", r.flag, value, tooLong,
		FormatDuration(n.Duration(maximum)))
	return d
}

// roundUp rounds a default up to whole hours or minutes. This makes it easier to read, and less sensitive to small
// differences between two measurements.
func roundUp(d time.Duration) time.Duration {
	unit := time.Second
	switch {
	case d > 45*time.Minute:
		unit = time.Hour
	case d > 2*time.Minute:
		unit = time.Minute
	}
	return (d + unit - 1).Truncate(unit)
}

// ParseDuration parses a positive duration such as 90s, 1h30m, 14d or 1d12h.
func ParseDuration(text string) (time.Duration, error) {
	d, err := parse.Duration(strings.ToLower(text))
	if err != nil || d <= 0 || d > 10_000*day {
		return 0, fmt.Errorf("%q is not a positive duration such as 90s, 1h30m or 14d", text)
	}
	return d, nil
}

// FormatDuration formats whole seconds in the form that ParseDuration accepts, such as 1d12h or 19m12s.
func FormatDuration(d time.Duration) string {
	var text strings.Builder
	for i, unit := range []time.Duration{day, time.Hour, time.Minute, time.Second} {
		if d >= unit {
			text.WriteString(strconv.FormatInt(int64(d/unit), 10) + "dhms"[i:i+1])
			d %= unit
		}
	}
	if text.Len() == 0 {
		return "0s"
	}
	return text.String()
}
