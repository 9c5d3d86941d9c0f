package main

import "github.com/urfave/cli/v2"

const oldSlasherWarning = "warning: a slasher service of version 0.4.0 or earlier cannot prove every fork to the new " +
	"slasher contract, and one of version 0.3.0 or earlier cannot audit stake tables either. Run at least one " +
	"slasher service of this release.\n"

func strictFlag() cli.Flag {
	return &cli.BoolFlag{Name: "strict-checkpoints", Usage: "Require each checkpoint to extend the previous one " +
		"(recommended); aggregators of version 0.3.0 and earlier cannot post to such a light client"}
}

// warnNotStrict explains the risk of a light client that is not strict. The remedy names the setting that avoids it.
func warnNotStrict(c *cli.Context, remedy string) {
	note(c, "warning: this light client does not require a checkpoint to extend the previous one, so more than two "+
		"thirds of the stake can finalize conflicting blocks in it without being slashed. %s, unless programs of "+
		"version 0.3.0 or earlier must use it.\n", remedy)
}
