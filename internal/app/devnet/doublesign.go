package devnet

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/convictions"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
	"github.com/espresso-avs/espresso/internal/health/incident"
)

// doubleSignScenario gets the last operator slashed.
var doubleSignScenario = scenario{
	enabled: func(c *Config) bool { return c.DoubleSign },
	validate: func(c *Config, check func(bool, string)) {
		check(c.Operators >= 4,
			"double-sign: requires at least 4 operators, so that the chain continues without the slashed one")
	},
	run: func(d *session, ctx context.Context) error { return d.doubleSign(ctx, len(d.operators)-1) },
}

// redialTime is how long an operator's node may take to restore a connection that the compromised key took over.
const redialTime = 2 * time.Second

// timeSpan is an interval of time.
type timeSpan struct{ from, until time.Time }

func (s timeSpan) overlaps(from, until time.Time) bool {
	return from.Before(s.until) && until.After(s.from)
}

// doubleSign simulates the compromise of an operator's key. While the operator's node keeps running, it connects to
// another operator with the key and sends two votes for one slot. It then waits for the slash on L1. A node cannot do
// this itself, because its slashing protection database prevents it.
func (d *Network) doubleSign(ctx context.Context, victim int) error {
	d.doubleSigner = types.Address(d.l1.Account(accountOperators + victim).Address)
	before, err := d.readOperator(ctx, d.doubleSigner)
	if err != nil {
		return err
	}
	// The node would otherwise stop, and then miss up to two epochs because its peers have seen later signatures. The
	// acknowledgement is dated ahead until the evidence is known.
	files := d.operators[victim].incidentFiles()
	if _, err := files.Acknowledge(time.Now().Add(epochLimit), 0); err != nil {
		return err
	}
	d.events.emit("acknowledged", map[string]any{"operator": d.operators[victim].name},
		"a node stops when it learns of evidence against its own key; the devnet acknowledges the following offense "+
			"in advance, so that %s keeps voting", d.operators[victim].name)
	d.doubleSignSpan.from = time.Now()
	found, err := d.compromise(victim).makeEvidence(ctx)
	d.doubleSignSpan.until = time.Now().Add(redialTime)
	if err == nil {
		err = d.awaitSlash(ctx, found, before)
	}
	if err != nil {
		return err
	}
	_, err = files.Acknowledge(time.Now(), 0, found.ID)
	return err
}

func (o *Operator) incidentFiles() incident.Files {
	return incident.Of(o.cfg.EvidenceFile, o.cfg.DataDir)
}

// acknowledgeStop reports whether evidence against its own key has stopped a program. If so, it acknowledges that
// evidence in place of the operator, so that the program can start again.
func (d *Network) acknowledgeStop(name string) bool {
	i := slices.IndexFunc(d.operators, func(o *Operator) bool { return o.name == name })
	if i < 0 {
		return false
	}
	files := d.operators[i].incidentFiles()
	offense, err := files.Unacknowledged()
	if err != nil || offense == nil {
		return false
	}
	if _, err := files.Acknowledge(time.Now(), 0); err != nil {
		return false // The caller reports the node's error.
	}
	d.kills.Add(1)
	d.events.emit("acknowledged", map[string]any{"operator": name, "id": offense.ID},
		"%s stopped because %s; the devnet has acknowledged that, and starts the node again", name, offense.Summary())
	return true
}

// readOperator returns an operator's stake as of the finalized L1 block.
func (d *Network) readOperator(ctx context.Context, operator types.Address) (*registry.Operator, error) {
	at, err := d.chain.Finalized(ctx)
	if err != nil {
		return nil, err
	}
	list, err := registry.Operators(ctx, d.chain, d.deployment, at)
	if err != nil {
		return nil, err
	}
	for i := range list {
		if list[i].Address == operator {
			return &list[i], nil
		}
	}
	return nil, fmt.Errorf("operator %s is not in the set", operator)
}

// allocated returns the magnitude that an operator has allocated to set 0, where it uses one strategy.
func allocated(o *registry.Operator) (sum uint64) {
	for _, s := range o.Stakes {
		sum += s.Allocated
	}
	return sum
}

// awaitConviction waits until a finalized block contains a slash for the evidence, whichever slasher has submitted it.
func (d *Network) awaitConviction(ctx context.Context, found *schema.Evidence) (done convictions.Conviction, _ error) {
	reader := convictions.Reader{Chain: d.chain, Deployment: d.deployment, Operator: found.Operator}
	var next uint64
	var readErr error // A request can time out on a busy machine, so it is retried.
	err := d.waitOnChain(ctx, func() (bool, error) {
		var at types.L1Ref
		var list []convictions.Conviction
		if at, readErr = d.chain.Finalized(ctx); readErr != nil || at.Number < next {
			return false, nil
		}
		from := max(next, at.Number-min(at.Number, ethlogs.Recent))
		if list, readErr = reader.Between(ctx, from, at.Number, at); readErr != nil {
			return false, nil
		}
		next = at.Number + 1
		i := slices.IndexFunc(list, func(c convictions.Conviction) bool { return c.Slot.Epoch == found.Slot.Epoch })
		if i >= 0 {
			done = list[i]
		}
		return i >= 0, nil
	})
	if err != nil {
		return done, fmt.Errorf("no slasher has submitted the evidence; `espresso slasher list --config %s` shows "+
			"the state of the devnet's case: %w", d.path("slasher", "slasher.yaml"), errors.Join(err, readErr))
	}
	return done, nil
}

// awaitSlash waits for the slash and prints the change of the allocation. It then checks that the same evidence is
// rejected a second time.
func (d *Network) awaitSlash(ctx context.Context, found *schema.Evidence, before *registry.Operator) error {
	done, err := d.awaitConviction(ctx, found)
	if err != nil {
		return err
	}
	var after *registry.Operator
	if err := d.waitOnChain(ctx, func() (bool, error) {
		after, err = d.readOperator(ctx, found.Operator)
		return err == nil && allocated(after) < allocated(before), err
	}); err != nil {
		return fmt.Errorf("the allocation of %s did not decrease: %w", found.Operator, err)
	}
	was, is := allocated(before), allocated(after)
	d.events.emit("slashed", map[string]any{"operator": found.Operator, "tx": done.Tx, "l1_block": done.L1Block,
		"allocated_before": was, "allocated_after": is,
		"part": float64(was-is) / float64(was), "slasher": done.Reporter},
		"slashed by %s in %s: the allocation of %s fell from %d to %d (%.2f %%)", done.Reporter, done.Tx,
		found.Operator, was, is, 100*float64(was-is)/float64(was))
	return d.submitAgain(ctx, found)
}

// submitAgain runs `espresso slasher submit` with the same evidence and a new data directory. It returns an error if
// the contract accepts the evidence again.
func (d *Network) submitAgain(ctx context.Context, found *schema.Evidence) error {
	file := d.path("evidence.hex")
	if err := os.WriteFile(file, []byte("0x"+hex.EncodeToString(found.Bytes)+"\n"), 0o600); err != nil {
		return fmt.Errorf("write evidence: %w", err)
	}
	config, err := d.slasherConfigIn(d.path("slasher-again"))
	if err != nil {
		return err
	}
	var out bytes.Buffer
	short, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	err = d.host.Command(short, &out, "slasher", "submit", "--config", config, filepath.Clean(file))
	if err == nil {
		return errors.New("the same evidence was accepted twice: " + out.String())
	}
	d.events.emit("refused_again", map[string]any{"why": err.Error()},
		"the same evidence is rejected the second time: %v", err)
	return nil
}
