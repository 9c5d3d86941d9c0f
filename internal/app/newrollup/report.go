package newrollup

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/enroll"
)

// Explain returns the plan as text: what was measured, which values were chosen, and why.
func (p *Plan) Explain() string {
	var out strings.Builder
	row := func(name, format string, args ...any) {
		fmt.Fprintf(&out, "  %-22s%s\n", name, fmt.Sprintf(format, args...))
	}
	n := &p.Network
	fmt.Fprintf(&out, "Network, measured at block %d of chain %d\n", n.StartL1Block, n.L1Chain)
	row("slot time", "%s", FormatDuration(n.Duration(1)))
	row("finality delay", "%s", n.describe(n.Finality))
	row("checkpoint interval", "%s", n.describe(n.CheckpointInterval))
	row("checkpoint latency", "%s, the sum of the two", n.describe(n.latency()))
	row("slashable window", "%s", n.describe(n.SlashableWindow))

	out.WriteString("\nRollup\n")
	p.explainRollup(row)

	out.WriteString("\nDelays\n")
	for _, d := range p.Delays.List() {
		source := "Set by you."
		if d.Default {
			source = "Default: " + d.Rule + "."
		}
		row("--"+d.Flag, "%s", n.describe(d.Blocks))
		fmt.Fprintf(&out, "      %s\n      %s Minimum: %s.\n", d.Meaning, source,
			FormatDuration(n.Duration(d.MinBlocks)))
	}
	for _, warning := range p.Warnings {
		out.WriteString("\nWarning: " + warning + "\n")
	}
	return out.String()
}

func (p *Plan) explainRollup(row func(name, format string, args ...any)) {
	for i, c := range p.Chains {
		name := "chain id"
		if i > 0 {
			name = "partner"
		}
		row(name, "%d, in namespace %d", c.ID, c.Namespace)
	}
	row("starts after", "sequencer block %d", p.Network.StartHeight)
	row("gas limit", "%d per block", p.GasLimit)
	row("fee recipient", "%s", p.FeeRecipient)
	p.explainProtection(row)
	if len(p.Submitters) == 0 {
		row("submitters", "anyone")
	}
	for _, a := range p.Submitters {
		row("submitter", "%s", a)
	}
	if p.Blobs {
		row("blobs", "nodes submit large batches as blobs")
	}
	if p.Sale != nil {
		row("seller", "%s, which can sell sequencing rights in the marketplace %s", p.Sale.Seller, p.Sale.Marketplace)
	}
	for _, a := range p.Attesters {
		row("attester", "%s", a)
	}
	row("guardian", "%s, which can propose attesters if the bridge stalls", p.Guardian)
	for _, a := range slices.SortedFunc(maps.Keys(p.Alloc), common.Address.Cmp) {
		row("initial balance", "%s ETH for %s", enroll.FormatUnits(p.Alloc[a], 18), a)
	}
	if p.Backing.Sign() > 0 {
		row("backing", "%s ETH, paid into each contract", enroll.FormatUnits(p.Backing, 18))
	}
}

func (n *Network) describe(blocks uint64) string {
	unit := "blocks"
	if blocks == 1 {
		unit = "block"
	}
	return fmt.Sprintf("%s (%d L1 %s)", FormatDuration(n.Duration(blocks)), blocks, unit)
}
