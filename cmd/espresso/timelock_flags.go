package main

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/internal/app/timelock"
)

// changeFlags are the flags that describe the changes of a timelock operation.
func changeFlags() []cli.Flag {
	text := func(name, usage string) cli.Flag { return &cli.StringFlag{Name: name, Usage: usage} }
	return slices.Concat([]cli.Flag{
		text("minimum-stake", "Set the minimum stake weight of an operator, in `ETH`"),
		&cli.Uint64Flag{Name: "capacity", Usage: "Set the maximum number of operators to `N`"},
		text("metadata-uri", "Set the `URL` of the AVS's metadata"),
		&cli.BoolFlag{Name: "repeat", Usage: "Allow --metadata-uri to set a URL again that an earlier timelock " +
			"operation has already set"},
		text("steward", "Replace the AVS admin (the steward) with `ADDRESS`"),
		text("add-strategy", "Add the strategy at `ADDRESS` to operator set --set, with --weight"),
		text("retire-strategy", "Take the voting weight away from the strategy at `ADDRESS` in operator set --set. "+
			"Its stake stays slashable"),
		text("reinstate-strategy", "Restore the voting weight of the retired strategy at `ADDRESS` in operator set "+
			"--set"),
		text("remove-strategy", "Remove the strategy at `ADDRESS` from operator set --set. Retire it first"),
		text("update-strategy", "Change the weight of the strategy at `ADDRESS` to --weight, which is also its "+
			"price in the treasury"),
		&cli.Uint64Flag{Name: "set", Usage: "Operator `SET` of the strategy: 0, which all operators join, or the " +
			"optional set 1"},
		text("weight", "Voting weight that one whole share of the EigenLayer strategy gives an operator, in `ETH`"),
		text("slasher", "Replace the slasher of both operator sets with the contract at `ADDRESS`"),
		text("upgrade", "Upgrade EspressoAVS to the implementation at `ADDRESS`"),
		text("add-proposer", "Allow `ADDRESS` to propose and cancel operations"),
		text("remove-proposer", "Revoke the right of `ADDRESS` to propose and cancel operations"),
		&cli.DurationFlag{Name: "delay", Usage: "Set the timelock's delay to `DURATION`, such as 500h"},
	}, takeoverFlags(), incentiveFlags())
}

// readChanges parses the flags of changeFlags, and reports all errors at once.
func readChanges(c *cli.Context) (timelock.Changes, error) {
	changes := timelock.Changes{MetadataURI: strings.TrimSpace(c.String("metadata-uri")), Delay: c.Duration("delay"),
		Repeat: c.Bool("repeat")}
	var errs []error
	for _, f := range []struct {
		name string
		into *common.Address
	}{
		{"steward", &changes.Steward}, {"slasher", &changes.Slasher}, {"upgrade", &changes.Implementation},
		{"add-proposer", &changes.AddProposer}, {"remove-proposer", &changes.RemoveProposer},
		{"add-strategy", &changes.AddStrategy}, {"remove-strategy", &changes.RemoveStrategy},
		{"update-strategy", &changes.UpdateStrategy}, {"light-client", &changes.LightClient},
		{"retire-strategy", &changes.RetireStrategy}, {"reinstate-strategy", &changes.ReinstateStrategy},
		{"add-rewards-appointee", &changes.AddRewardsAppointee},
	} {
		if !c.IsSet(f.name) {
			continue
		}
		var err error
		if *f.into, err = address(c, f.name); err == nil && *f.into == (common.Address{}) {
			err = fmt.Errorf("--%s must not be the zero address", f.name)
		}
		errs = append(errs, err)
	}
	if c.IsSet("metadata-uri") && changes.MetadataURI == "" {
		errs = append(errs, errors.New("--metadata-uri must not be empty"))
	}
	if c.IsSet("delay") && changes.Delay < time.Second {
		errs = append(errs, errors.New("--delay must be at least 1s"))
	}
	errs = append(errs, readLimits(c, &changes), readStrategy(c, &changes), readTakeover(c, &changes),
		readProtocolFee(c, &changes))
	return changes, errors.Join(errs...)
}

func readLimits(c *cli.Context, changes *timelock.Changes) error {
	if c.IsSet("minimum-stake") {
		gwei, err := enroll.ParseUnits(c.String("minimum-stake"), 9)
		if err != nil || !gwei.IsUint64() {
			return fmt.Errorf("--minimum-stake %q is not an amount of ETH, such as 32", c.String("minimum-stake"))
		}
		minimum := gwei.Uint64()
		changes.MinimumStake = &minimum
	}
	if c.IsSet("capacity") {
		if c.Uint64("capacity") > math.MaxUint32 {
			return fmt.Errorf("--capacity %d is too large", c.Uint64("capacity"))
		}
		capacity := uint32(c.Uint64("capacity"))
		changes.Capacity = &capacity
	}
	return nil
}

// multiplierBits is the size of a strategy's multiplier in EspressoAVS.
const multiplierBits = 96

func readStrategy(c *cli.Context, changes *timelock.Changes) error {
	add, remove, update := c.IsSet("add-strategy"), c.IsSet("remove-strategy"), c.IsSet("update-strategy")
	retire, reinstate := c.IsSet("retire-strategy"), c.IsSet("reinstate-strategy")
	switch {
	case c.IsSet("set") != (add || remove || retire || reinstate):
		return errors.New("--set is required with --add-strategy, --retire-strategy, --reinstate-strategy and " +
			"--remove-strategy, and not allowed otherwise")
	case retire && reinstate && changes.RetireStrategy == changes.ReinstateStrategy:
		return errors.New("--retire-strategy and --reinstate-strategy must name different strategies")
	case c.IsSet("weight") != (add || update):
		return errors.New("--weight is required with --add-strategy and --update-strategy, and not allowed otherwise")
	case c.Uint64("set") > 1:
		return errors.New("--set must be 0 or 1")
	}
	changes.Set = uint32(c.Uint64("set"))
	if c.IsSet("weight") {
		weight, err := enroll.ParseUnits(c.String("weight"), 18)
		if err != nil || weight.Sign() <= 0 || weight.BitLen() > multiplierBits {
			return fmt.Errorf("--weight %q is not a positive amount of ETH per share, such as 1.05", c.String("weight"))
		}
		changes.Weight = weight
	}
	return nil
}

// operationID parses --id, which selects a timelock operation and cannot be combined with the flags that describe one.
func operationID(c *cli.Context, changes timelock.Changes) (id common.Hash, err error) {
	if changes != (timelock.Changes{}) {
		return id, errors.New("pass either --id or the flags of the changes, but not both")
	}
	digits := strings.TrimPrefix(strings.ToLower(strings.TrimSpace(c.String("id"))), "0x")
	if err := id.UnmarshalText([]byte("0x" + digits)); err != nil {
		return id, fmt.Errorf("--id %q is not an operation id of 64 hex digits", c.String("id"))
	}
	return id, nil
}
