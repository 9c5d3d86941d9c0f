package overview

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/internal/app/doctor"
	"github.com/espresso-avs/espresso/internal/eth/position/nextsteps"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/progress"
)

// listSteps combines the steps on Ethereum with those on the node. cfg is the node's configuration, or nil.
func (o *Overview) listSteps(cfg *operator.Config, options nextsteps.Options) {
	o.Goal = cmp.Or(options.Goal, nextsteps.DefaultGoal(o.Position))
	options.Now, options.BlockTime = time.Now(), time.Duration(o.BlockSeconds*float64(time.Second))
	advice, stopped := doctor.StoppedByEvidence(cfg)
	stopped = stopped && !o.Node.Running && o.Position.Sets[0].Slashable
	// The advice of a stopped node replaces that for a slash. In both cases, the node must not simply be started.
	options.Acknowledged = func(block uint64) bool { return stopped || doctor.SlashAcknowledged(cfg, block) }
	if o.Steps = nextsteps.List(o.Position, options); stopped {
		o.Steps = slices.Insert(o.Steps, 0, nextsteps.Step{Text: advice})
	} else if nextsteps.OpenSlash(o.Position, options.Acknowledged) == 0 {
		at := slices.IndexFunc(o.Steps, func(s nextsteps.Step) bool { return s.From > 0 || s.Beacon })
		if at < 0 || !o.Position.Sets[0].Slashable { // A node that has duties cannot wait for the other steps.
			at = len(o.Steps)
		}
		for i, text := range o.nodeSteps() {
			o.Steps = slices.Insert(o.Steps, at+i, nextsteps.Step{Text: text})
		}
	}
	o.Next = []string{}
	for _, step := range o.Steps {
		o.Next = append(o.Next, step.String())
	}
}

// nodeSteps returns what the operator must do about its node.
func (o *Overview) nodeSteps() (steps []string) {
	const how = "`espresso operator run`, or its service"
	waiting := o.FirstVote != nil && !o.FirstVote.Begun
	switch {
	case o.Node == nil:
		return nil
	case !o.Node.Running && waiting:
		return []string{fmt.Sprintf("start the node before epoch %d begins: %s", o.FirstVote.Epoch, how)}
	case !o.Node.Running && o.InSetZero():
		return []string{"start the node now, because an offline operator earns nothing and can be ejected: " + how}
	case !o.Node.Running && o.Position.Sets[0].Slashable:
		return []string{"start the node again, because it must still vote or serve its shares: " + how}
	case !o.Node.Running && o.Goal == nextsteps.Vote:
		return []string{"after joining, start the node: " + how}
	case !o.InSetZero() && o.Goal == nextsteps.Vote:
		return nil
	}
	if r := o.Node.Release; r != nil {
		steps = append(steps, fmt.Sprintf("install release %q before %s", r.Version, r.Deadline))
	}
	for _, p := range o.Node.Problems {
		if !waiting || progress.Reason(p.Reason) != progress.Membership {
			steps = append(steps, p.Reason+": "+p.Detail)
		}
	}
	return steps
}
