package devnet

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/cases"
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
	d.doubleSignSpan.from = time.Now()
	found, err := d.compromise(victim).makeEvidence(ctx)
	d.doubleSignSpan.until = time.Now().Add(redialTime)
	if err != nil {
		return err
	}
	return d.awaitSlash(ctx, found, before)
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

// awaitSlash waits for the slasher's transaction and prints the change of the allocation. It then checks that the same
// evidence is rejected a second time.
func (d *Network) awaitSlash(ctx context.Context, found *schema.Evidence, before *registry.Operator) error {
	var done cases.Case
	err := d.waitOnChain(ctx, func() (bool, error) {
		stored, err := cases.Read(d.path("slasher", "data", "docket"))
		if err != nil {
			return false, nil
		}
		for _, c := range stored {
			if c.ID == found.ID && c.State == cases.Final {
				done = c
				return true, nil
			}
			if c.ID == found.ID && c.State == cases.Refused {
				return false, fmt.Errorf("the evidence was rejected: %s", c.Detail)
			}
		}
		return false, nil
	})
	if err != nil {
		return fmt.Errorf("the slasher did not finish: %w", err)
	}
	var after *registry.Operator
	if err := d.waitOnChain(ctx, func() (bool, error) {
		after, err = d.readOperator(ctx, found.Operator)
		return err == nil && allocated(after) < allocated(before), err
	}); err != nil {
		return fmt.Errorf("the allocation of %s did not decrease: %w", found.Operator, err)
	}
	was, is := allocated(before), allocated(after)
	d.events.emit("slashed", map[string]any{"operator": found.Operator, "tx": done.Tx, "l1_block": done.Block,
		"allocated_before": was, "allocated_after": is,
		"part": float64(was-is) / float64(was), "slasher": d.l1.Account(accountSlasher).Address},
		"slashed by %s in %s: the allocation of %s fell from %d to %d (%.2f %%)", d.l1.Account(accountSlasher).Address,
		done.Tx,
		found.Operator, was, is,
		100*float64(was-is)/float64(was))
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
