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

// redialTime is how long an operator's node may take to get a connection back that a thief had.
const redialTime = 2 * time.Second

// timeSpan is a stretch of time.
type timeSpan struct{ from, until time.Time }

func (s timeSpan) overlaps(from, until time.Time) bool {
	return from.Before(s.until) && until.After(s.from)
}

// doubleSign plays a thief of an operator's key: while that operator's node goes on, the thief connects to another one
// under its key, sends two votes for one slot, and the slasher takes the operator's part on L1. No node can do
// this: the thief has the key and no vault.
func (d *Network) doubleSign(ctx context.Context, victim int) error {
	d.doubleSigner = types.Address(d.l1.Account(accountOperators + victim).Address)
	before, err := d.slashedOf(ctx, d.doubleSigner)
	if err != nil {
		return err
	}
	d.theft.from = time.Now()
	found, err := d.thiefOf(victim).makeEvidence(ctx)
	d.theft.until = time.Now().Add(redialTime)
	if err != nil {
		return err
	}
	return d.awaitSlash(ctx, found, before)
}

// slashedOf is the part of an operator's stake that slashes have taken.
func (d *Network) slashedOf(ctx context.Context, operator types.Address) (*registry.Operator, error) {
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

// allocated is the part of its stake that an operator of the devnet has at risk; each has one strategy.
func allocated(o *registry.Operator) (sum uint64) {
	for _, s := range o.Stakes {
		sum += s.Allocated
	}
	return sum
}

// awaitSlash waits for the slasher's transaction and shows what AllocationManager took; then the same case is tried
// once more and must be refused.
func (d *Network) awaitSlash(ctx context.Context, found *schema.Evidence, before *registry.Operator) error {
	var done cases.Case
	err := waitUntil(ctx, d.patience(), func() (bool, error) {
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
				return false, fmt.Errorf("the case was refused: %s", c.Detail)
			}
		}
		return false, nil
	})
	if err != nil {
		return fmt.Errorf("the slasher did not finish: %w", err)
	}
	var after *registry.Operator
	if err := waitUntil(ctx, d.patience(), func() (bool, error) {
		after, err = d.slashedOf(ctx, found.Operator)
		return err == nil && allocated(after) < allocated(before), err
	}); err != nil {
		return fmt.Errorf("allocation of %s unchanged: %w", found.Operator, err)
	}
	was, is := allocated(before), allocated(after)
	d.events.tell("slashed", map[string]any{"operator": found.Operator, "tx": done.Tx, "l1_block": done.Block,
		"allocated_before": was, "allocated_after": is,
		"part": float64(was-is) / float64(was), "slasher": d.l1.Account(accountSlasher).Address},
		"slashed by %s in %s: allocation of %s from %d to %d (%.2f %%)", d.l1.Account(accountSlasher).Address, done.Tx,
		found.Operator, was, is,
		100*float64(was-is)/float64(was))
	return d.submitAgain(ctx, found)
}

// submitAgain runs `espresso slasher submit` with the same evidence from another directory: the contract must refuse
// it.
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
		return errors.New("the same case was accepted twice: " + out.String())
	}
	d.events.tell("refused_again", map[string]any{"why": err.Error()}, "the same case once more is refused: %v", err)
	return nil
}
