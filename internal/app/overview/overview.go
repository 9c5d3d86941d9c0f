// Package overview combines an operator's registration, its rewards and the health of its node into one screen.
package overview

import (
	"context"
	"fmt"
	"slices"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/doctor"
	"github.com/espresso-avs/espresso/internal/eth/position/nextsteps"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/progress"
)

// Overview is the output of `espresso operator status`.
type Overview struct {
	enroll.Status
	Node   *Node   `json:"node,omitempty"` // Nil if the node's address is unknown.
	Earned *Earned `json:"earned,omitempty"`

	// Steps is what the operator must do to reach Goal, and Next has the same steps as text.
	Goal  nextsteps.Goal   `json:"goal"`
	Steps []nextsteps.Step `json:"steps"`
	Next  []string         `json:"next"`
}

// Node is the state of the operator's node.
type Node struct {
	Running  bool                 `json:"running"`
	Voting   bool                 `json:"voting"`
	Role     string               `json:"role,omitempty"` // mesh, hub or leaf
	Epoch    types.Epoch          `json:"epoch"`
	Height   uint64               `json:"height"`
	Problems []schema.CheckReason `json:"problems,omitempty"`
	// Release is the announced release, if the node must be upgraded to it.
	Release *schema.Release `json:"release,omitempty"`
}

// Read returns the overview of an operator. cfg is the operator's configuration, or nil. If the rewards or the node
// cannot be read, the result reports that. options selects the goal of the steps, and the flags of their commands.
func Read(ctx context.Context, s *enroll.Status, d *deploy.Deployment, l1RPC []string, cfg *operator.Config,
	options nextsteps.Options) *Overview {
	o, self := &Overview{Status: *s}, types.Address(common.HexToAddress(s.Operator))
	if s.IsOperator && d.RewardsCoordinator != (common.Address{}) {
		o.Earned = readEarned(ctx, l1RPC, d, self)
	}
	if runsNode(cfg, self) {
		o.Node = readNode(ctx, cfg.API.Listen, d.Domain(), self)
		// The node enters an epoch before a checkpoint shows that on Ethereum.
		if first := o.FirstVote; first != nil && o.Node.Voting && uint64(o.Node.Epoch) >= first.Epoch {
			o.FirstVote = &enroll.FirstVote{Epoch: first.Epoch, Certain: first.Certain, Begun: true}
		}
	}
	options.HasBeacon = cfg != nil && cfg.Account.Beacon != ""
	if o.Node == nil {
		cfg = nil // The files of a different operator's node say nothing about this operator.
	}
	o.listSteps(cfg, options)
	return o
}

// runsNode reports whether cfg configures a node that may belong to the operator.
func runsNode(cfg *operator.Config, self types.Address) bool {
	return cfg != nil && (cfg.Key.Keystore != "" || cfg.Signer.Set()) &&
		(cfg.Account.Address == "" || common.HexToAddress(cfg.Account.Address) == common.Address(self))
}

func readNode(ctx context.Context, listen string, domain types.Domain, self types.Address) *Node {
	status := doctor.NodeStatus(ctx, listen, domain)
	health, err := doctor.NodeHealth(ctx, listen)
	if err != nil || status != nil && status.Operator != self {
		return &Node{}
	}
	if status == nil { // A node that is still starting only serves its health check.
		return &Node{Running: len(health.Reasons) > 0, Problems: health.Reasons}
	}
	n := &Node{
		Running:  true,
		Voting:   status.Member && !slices.ContainsFunc(health.Reasons, preventsVoting),
		Role:     status.Role,
		Epoch:    status.Epoch,
		Height:   status.Height,
		Problems: health.Reasons,
	}
	if status.Upgrade.Outdated {
		n.Release = status.Upgrade.Release
	}
	return n
}

func preventsVoting(r schema.CheckReason) bool {
	return slices.Contains([]progress.Reason{progress.Network, progress.Signing, progress.Membership, progress.Era,
		progress.Chain}, progress.Reason(r.Reason))
}

// roleNotes holds the text that follows each role.
var roleNotes = map[epochs.Role]string{
	epochs.RoleMesh: ", because this epoch has no hubs",
	epochs.RoleHub:  ", which serves leaves and stores whole payloads in this epoch",
	epochs.RoleLeaf: ", which only connects to its hubs in this epoch",
}

// String formats the overview with one fact per line.
func (o *Overview) String() string {
	text := o.Summary()
	line := func(name, value string) { text += fmt.Sprintf("%-12s %s\n", name, value) }
	if o.Earned != nil {
		line("earned", o.Earned.String())
	}
	switch n := o.Node; {
	case n == nil:
		line("node", "not checked; run this command on the node's machine, with its operator.yaml")
	case n.Voting:
		line("node", fmt.Sprintf("voting in epoch %d, at height %d", n.Epoch, n.Height))
	case n.Running:
		line("node", "running, but not voting")
	default:
		line("node", "not running, or not responding at api.listen")
	}
	if o.Node != nil && o.Node.Role != "" {
		line("role", o.Node.Role+roleNotes[epochs.Role(o.Node.Role)])
	}
	for _, step := range o.Next {
		line("next", step)
	}
	if len(o.Next) == 0 {
		line("next", "nothing to do")
	}
	if o.Goal == nextsteps.Withdraw && !o.InSetZero() && o.JoinedAtBlock > 0 {
		line("to rejoin", "`espresso operator status --goal vote` lists the steps")
	}
	return text
}
