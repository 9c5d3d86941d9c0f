// Package nextsteps lists what an operator must still do until it votes, or until its tokens are back. It is a pure
// function of the operator's position, and predicts each command's effect with the code that the command itself uses.
package nextsteps

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/eth/position"
)

// Goal is the state that the steps lead to.
type Goal string

// The goals of an operator.
const (
	Vote     Goal = "vote"     // The operator is a member with at least the minimum weight.
	Withdraw Goal = "withdraw" // The operator has left, nothing is allocated, and its own tokens are in its account.
)

// DefaultGoal returns Withdraw if the operator has left or was ejected, and Vote otherwise.
func DefaultGoal(p *position.Position) Goal {
	if !p.Sets[0].Member && (p.JoinedBlock > 0 || p.Sets[0].Slashable) {
		return Withdraw
	}
	return Vote
}

// Step is one thing that an operator must do or wait for.
type Step struct {
	Text    string `json:"text"`
	Command string `json:"command,omitempty"` // It is empty for advice and for a wait.
	// From is the first block in which the step can be done, or 0 for now. It is an estimate if it depends on an
	// earlier step. By is the step's deadline, or 0.
	From uint64 `json:"from_block,omitempty"`
	By   uint64 `json:"by_block,omitempty"`
	// Time is the estimated time of From, or else of By. It is zero if the block time is unknown.
	Time   time.Time `json:"time,omitzero"`
	Needs  *Needs    `json:"needs,omitempty"`
	Beacon bool      `json:"beacon,omitempty"` // Whether the command must first wait for the beacon chain.
}

// Needs is what the operator's account must receive before a step. The zero token is ETH.
type Needs struct {
	Token  common.Address  `json:"token"`
	Amount position.Amount `json:"amount"`
}

// String formats the step as one line.
func (s Step) String() string {
	text, date := s.Text, ""
	if !s.Time.IsZero() {
		date = s.Time.UTC().Format(" (about 2006-01-02 15:04 UTC)")
	}
	switch {
	case s.From > 0 && s.By > 0:
		text = fmt.Sprintf("from block %d%s and by block %d, %s", s.From, date, s.By, text)
	case s.From > 0:
		text = fmt.Sprintf("from block %d%s, %s", s.From, date, text)
	case s.By > 0:
		text = fmt.Sprintf("by block %d%s, %s", s.By, date, text)
	}
	if s.Command != "" {
		text += ": `" + s.Command + "`"
	}
	return text
}

// Options are the inputs of List other than the position. All of them are optional.
type Options struct {
	Goal      Goal
	Now       time.Time     // The time of the position's block.
	BlockTime time.Duration // The steps have no dates if it is 0.
	Flags     string        // It is appended to every command.
	HasBeacon bool          // Whether the configuration names a beacon node.
	// Acknowledged reports whether the user has dealt with the slash in a block.
	Acknowledged func(block uint64) bool
}

// List returns the remaining steps in the order in which they should be done.
func List(p *position.Position, o Options) []Step {
	l := &list{p: p, options: o, steps: []Step{}}
	goal := cmp.Or(o.Goal, DefaultGoal(p))
	if goal == Vote || p.Sets[0].Slashable || p.Sets[1].Slashable { // Otherwise, the key can do no more harm.
		l.reviewSlash()
	}
	if goal == Withdraw {
		l.withdraw()
	} else {
		l.vote()
	}
	for i := range l.steps {
		s := &l.steps[i]
		if s.From <= p.Block {
			s.From = 0
		}
		if block := cmp.Or(s.From, s.By); block > 0 && o.BlockTime > 0 {
			blocks := min(int64(block)-int64(p.Block), maxBlocks)
			s.Time = o.Now.Add(time.Duration(blocks) * o.BlockTime).UTC().Truncate(time.Second)
		}
	}
	return l.steps
}

// maxBlocks keeps the duration of a wait from overflowing. It is about 38 years on Ethereum.
const maxBlocks = 100_000_000

// list collects the steps for a position.
type list struct {
	p       *position.Position
	options Options
	steps   []Step
}

func (l *list) add(s Step) { l.steps = append(l.steps, s) }

// command returns a command line that sends transactions.
func (l *list) command(format string, a ...any) string {
	return fmt.Sprintf(format, a...) + l.options.Flags + " --broadcast"
}

// beaconCommand is like command, for a command that needs a beacon node.
func (l *list) beaconCommand(line string) string {
	if !l.options.HasBeacon {
		line += " --beacon URL"
	}
	return l.command("%s", line)
}

// OpenSlash returns the block of this AVS's latest slash of the key with which the operator last joined, or 0 if there
// is none or the user has dealt with it. acknowledged may be nil.
func OpenSlash(p *position.Position, acknowledged func(block uint64) bool) uint64 {
	if len(p.Slashes) == 0 {
		return 0
	}
	if block := p.Slashes[0].Block; block >= p.JoinedBlock && (acknowledged == nil || !acknowledged(block)) {
		return block
	}
	return 0
}

// SlashAdvice is the next step after a slash by this AVS.
const SlashAdvice = "stop the node and find the cause (docs/operators/keys.md); if someone else may have the key, " +
	"replace it with `espresso operator rotate-key …`, and otherwise run `espresso operator acknowledge` on the " +
	"node's machine"

func (l *list) reviewSlash() {
	if block := OpenSlash(l.p, l.options.Acknowledged); block > 0 {
		l.add(Step{Text: fmt.Sprintf("this AVS slashed the operator in block %d, because its BLS key signed "+
			"conflicting messages; %s", block, SlashAdvice)})
	}
}

// inOrder adds steps by their first block. It merges those that have the same block and command.
func (l *list) inOrder(steps []Step) {
	slices.SortStableFunc(steps, func(a, b Step) int { return cmp.Compare(a.From, b.From) })
	first := len(l.steps)
	for _, s := range steps {
		i := slices.IndexFunc(l.steps[first:], func(other Step) bool {
			return s.Command != "" && other.Command == s.Command &&
				max(other.From, l.p.Block) == max(s.From, l.p.Block)
		})
		if i < 0 {
			l.add(s)
		} else {
			l.steps[first+i].Text += ", and " + s.Text
		}
	}
}
