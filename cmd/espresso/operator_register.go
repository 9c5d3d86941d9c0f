package main

import (
	"fmt"
	"math/big"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
)

const registerHelp = `Registers an operator with an Ethereum account and a BLS key (see "espresso operator init").
The steps are:

  1. Register as an EigenLayer operator (DelegationManager.registerAsOperator).
  2. Approve and deposit --deposit tokens (StrategyManager.depositIntoStrategy). Omit the flag
     if your stake is in an EigenPod, is already deposited, or is delegated to you.
  3. Allocate --magnitude of the stake, or as much as other operator sets leave free
     (AllocationManager.modifyAllocations). Allocated stake can be slashed.
  4. Register the BLS key with a proof of possession (KeyRegistrar.registerKey). A key can only
     ever be registered once.
  5. Join operator set 0 with --socket, and set 1 if the stake is there
     (AllocationManager.registerForOperatorSets).

Afterward, the operator is a member, and has at least the minimum weight once its allocations have taken
effect. Without --strategy, the command starts with the first strategy that holds stake, and adds
further ones only to reach the minimum. It names any stake that it leaves out. On a terminal, it asks
before it makes delegators' stake slashable without --magnitude.

Stake in operator set 1 has the same voting power, but if it is slashed, it funds the reporters'
bounties instead of being burned. Both sets use the same BLS key and socket. To add more stake later,
run the command again with --strategy. A member does not need the BLS key for that.

The command reads the chain and only performs the missing steps, so it is safe to run again after an
interruption. Amounts are targets: running it twice with --deposit 32 deposits 32 tokens in total. If
a delay applies, such as the allocation delay, the command prints the remaining blocks and waits.

Without --broadcast, it simulates the steps in order, prints their gas and sends nothing.

For a multisig or a hardware wallet, pass --calldata --operator ADDRESS instead of a keystore to print
the transactions, or --safe-file to write them for Safe. To use a remote key, pass --web3signer or
--kms-key.

On the node's machine, operator.yaml provides the network, the keys and the socket. On a different
machine, pass the node's proof.json instead of the BLS key:

  espresso operator register --magnitude 1
  espresso operator register --magnitude 1 --deposit 40 --proof proof.json \
      --ecdsa-keystore keys/ethereum.json --deployment deployment.json --l1-rpc https://…`

const socketUsage = "`HOST:PORT` at which peers reach the node, or a TCP multiaddr with an optional /p2p/<id>; " +
	"\"none\" if the node accepts no connections, which requires a network with hubs"

// registerCommands returns the operator commands that read or change the operator's state on Ethereum.
func registerCommands() []*cli.Command {
	return readOperatorConfig(slices.Concat(membershipCommands(), changeCommands(), rightsCommands(),
		[]*cli.Command{withdrawalCommand(), rewardsCommand()}))
}

func membershipCommands() []*cli.Command {
	return []*cli.Command{
		{
			Name: "register", Usage: "Register an operator with its stake and BLS key",
			Aliases: []string{"opt-in"}, Description: registerHelp + "\n\n" + slashableHelp,
			Flags: append(append(chainFlags(), setFlag(), blsFlag(), blsPasswordFlag(), proofFlag(),
				&cli.BoolFlag{Name: "replace-key",
					Usage: "Permanently remove the operator's previous BLS key; the operator must have left the set, " +
						"and the deallocation delay must have passed"},
				&cli.StringFlag{Name: "socket", Usage: socketUsage},
				&cli.StringFlag{Name: "deposit", Value: "0",
					Usage: "Target for the operator's own stake in the strategy, in whole `TOKENS`, such as 32 or " +
						"0.5"},
				&cli.StringFlag{Name: "magnitude", Value: "1",
					Usage: "`FRACTION` of the stake to allocate to this AVS, above 0 and at most 1; if the flag is " +
						"omitted, an existing allocation is not changed"},
				&cli.UintFlag{Name: "allocation-delay",
					Usage: "Number of L1 `BLOCKS` until an allocation takes effect (default: unchanged, or 0 for a " +
						"new operator)"},
				&cli.StringFlag{Name: "metadata-uri",
					Usage: "`URL` of the operator's metadata JSON (default: unchanged)"}), sendFlags()...),
			Action: withJSONError(register),
		},
		stakeCommand(), podCommand(),
		{
			Name:  "contest",
			Usage: "Cancel a pending ejection",
			Description: "Anyone can start the ejection of an operator whose stake is below the minimum, and the AVS " +
				"admin can start the ejection of an unresponsive operator. \"espresso operator status\" shows a " +
				"pending ejection and its deadline.\n\nRun this command before the deadline to cancel the ejection. " +
				"If the stake is below the minimum, increase it first.",
			Flags:  append(chainFlags(), sendFlags()...),
			Action: withJSONError(contest),
		},
		statusCommand(), deregisterCommand(),
	}
}

func register(c *cli.Context) error {
	e, err := openEnrolment(c)
	if err != nil {
		return err
	}
	defer e.client.Close()
	if err := e.openOperator(c); err != nil {
		return err
	}
	if err := e.identityIfNeeded(c); err != nil {
		return err
	}
	if err := e.amounts(c); err != nil {
		return err
	}
	e.cfg.MetadataURI = c.String("metadata-uri")
	op, err := enroll.New(e.client, e.cfg)
	if err != nil {
		return err
	}
	steps, err := op.Run(c.Context, broadcast(c))
	if err != nil {
		return err
	}
	if err := e.report(c, steps, "nothing to do: the operator is fully registered"); err != nil {
		return err
	}
	if e.cfg.BLS != nil && !c.Bool("json") && (broadcast(c) || len(steps) == 0) {
		printFirstVote(c, op)
	}
	return nil
}

// printFirstVote prints when a newly registered operator starts voting, and what to do next.
func printFirstVote(c *cli.Context, op *enroll.Operator) {
	s, err := op.Status(c.Context)
	if err != nil || s.FirstVote == nil {
		return // The registration succeeded, and `operator status` can show the rest.
	}
	note(c, "\nThe operator votes %s.\nStart the node now, so that it is in sync by then: espresso operator run\n"+
		"Run `espresso operator status` to see the remaining time.\n", s.VotesFrom())
}

// amounts parses --deposit in the unit of the strategy's token, --magnitude and --allocation-delay.
func (e *operatorSession) amounts(c *cli.Context) error {
	op, err := enroll.New(e.client, e.cfg)
	if err != nil {
		return err
	}
	unit, err := op.Unit(c.Context)
	if err != nil {
		return err
	}
	if e.cfg.Deposit, err = enroll.ParseUnits(c.String("deposit"), unit.Decimals); err != nil {
		return fmt.Errorf("--deposit: %w", err)
	}
	if c.IsSet("magnitude") {
		share, err := enroll.ParseUnits(c.String("magnitude"), 18)
		if err != nil || share.Sign() == 0 || share.Cmp(new(big.Int).SetUint64(enroll.FullMagnitude)) > 0 {
			return fmt.Errorf("invalid --magnitude %q: expected a fraction above 0 and up to 1, such as 0.25 for a "+
				"quarter of the stake",
				c.String("magnitude"))
		}
		e.cfg.Magnitude = share.Uint64()
	}
	delay := c.Uint("allocation-delay")
	if delay > 1<<31 {
		return fmt.Errorf("--allocation-delay %d is too large", delay)
	}
	e.cfg.AllocationDelay, e.cfg.ChangeDelay = uint32(delay), c.IsSet("allocation-delay")
	return nil
}

func contest(c *cli.Context) error {
	return runOperatorAction(c, (*enroll.Operator).Contest, "nothing to contest: no ejection is pending")
}
