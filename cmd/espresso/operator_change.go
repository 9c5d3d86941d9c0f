package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/big"
	"strings"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/restaking"
	"github.com/espresso-avs/espresso/internal/configfile/parse"
)

// changeCommands returns the commands that each change one setting of a registered operator.
func changeCommands() []*cli.Command {
	command := func(name, usage, description string, act cli.ActionFunc, flags ...cli.Flag) *cli.Command {
		return &cli.Command{Name: name, Usage: usage, Description: description,
			Flags: append(append(chainFlags(), flags...), sendFlags()...), Action: withJSONError(act)}
	}
	share := func(usage string) cli.Flag { return &cli.StringFlag{Name: "magnitude", Value: "0", Usage: usage} }
	socket := command("socket", "Set the address at which peers reach the node", "",
		changeSocket, &cli.StringFlag{Name: "socket", Required: true, Usage: socketUsage})
	socket.Aliases = []string{"update-socket"}
	return []*cli.Command{
		{
			Name: "allocations", Usage: "List the stake allocated to the operator sets of all AVSs",
			Flags: append(chainFlags(), operatorFlag()), Action: withJSONError(allocations),
		},
		command("allocate", "Increase the share of stake allocated to an operator set",
			"The allocation takes effect after the operator's allocation delay, and is slashable from then on. A "+
				"member of the set can use \"espresso operator stake\" to deposit and allocate in one command. If "+
				"other operator sets leave less than --magnitude free, the command allocates what is free.\n\n"+
				strategyHelp,
			func(c *cli.Context) error { return allocate(c, true) }, setFlag(),
			share("Target `FRACTION` of the remaining stake, above 0 and at most 1")),
		command("deallocate", "Decrease the share of stake allocated to an operator set",
			"The deallocated stake loses its voting weight immediately, and the deallocation cannot be canceled. The "+
				"stake stays slashable until EigenLayer's deallocation delay has passed, unless the operator left "+
				"the set at least that long ago.\n\n"+strategyHelp+"\n\n"+attesterWarning,
			func(c *cli.Context) error { return allocate(c, false) }, setFlag(),
			share("`FRACTION` of the remaining stake that stays allocated, at least 0 and below 1")),
		command("allocation-delay", "Set the delay until new allocations take effect",
			"The delay applies to allocations to every AVS. On mainnet, EigenLayer activates a new delay after "+
				"126,000 blocks.",
			changeDelay, &cli.UintFlag{Name: "blocks", Required: true,
				Usage: "Delay in L1 `BLOCKS`; 0 means no delay"}),
		command("metadata", "Set the operator's metadata URI",
			"EigenLayer's app reads the name, website, description, logo and twitter fields from the JSON document "+
				"at this URI.",
			changeMetadata, &cli.StringFlag{Name: "uri", Required: true, Usage: "HTTPS `URL` of the JSON document"}),
		socket,
		command("rotate-key", "Replace the operator's BLS key",
			"EigenLayer only removes a key once it can no longer cause a slashing. The command therefore leaves both "+
				"operator sets, waits for the deallocation delay, permanently removes the old key, and rejoins "+
				"with the new key and the same allocations. If it is interrupted, run it again to resume.\n\n"+
				"The new key needs its own "+
				"slashing protection database. Keep the old database until the delay has passed.\n\n"+attesterWarning,
			rotateKey, blsFlag(), blsPasswordFlag(), proofFlag(), &cli.StringFlag{Name: "socket", Required: true,
				Usage: "`HOST:PORT` or TCP multiaddr at which peers reach the node with the new key, or \"none\""}),
	}
}

const strategyHelp = "The command acts on one strategy. Without --strategy and --set, that is the first one that " +
	"holds the stake, starting with set 0. Allocated stake comes before other stake. The command names any " +
	"stake that it leaves out."

func operatorFlag() cli.Flag {
	return &cli.StringFlag{Name: "operator", Usage: "`ADDRESS` of the operator, instead of --ecdsa-keystore"}
}

func blsFlag() cli.Flag {
	return &cli.PathFlag{Name: "bls-keystore", Usage: "Keystore `FILE` of the operator's BLS consensus key"}
}

func blsPasswordFlag() cli.Flag {
	return &cli.PathFlag{Name: "bls-password-file", Usage: "`FILE` with the BLS keystore's password (default: prompt)"}
}

// attesterWarning is for the commands that reduce an operator's weight. They cannot check the bridges themselves,
// because the AVS has no list of them.
const attesterWarning = "If the operator attests for a rollup's bridge, have it replaced first " +
	"(docs/rollups/bridge.md). In a bridge of release 0.4.0 or earlier, its weight drops immediately, which can " +
	"stop withdrawals."

// warnAttesters prints attesterWarning if one of the steps reduces the operator's weight.
func warnAttesters(c *cli.Context, steps []enroll.Step) {
	for _, step := range steps {
		if step.Kind == enroll.Deallocate || step.Kind == enroll.Leave {
			note(c, "%s\n", attesterWarning)
			return
		}
	}
}

func allocate(c *cli.Context, grow bool) error {
	share, err := enroll.ParseUnits(c.String("magnitude"), 18)
	full := new(big.Int).SetUint64(enroll.FullMagnitude)
	switch {
	case err != nil || share.Cmp(full) > 0:
		return fmt.Errorf("invalid --magnitude %q: expected a fraction from 0 to 1, such as 0.25 for a quarter of "+
			"the stake",
			c.String("magnitude"))
	case grow && share.Sign() == 0:
		return errors.New("--magnitude is missing: pass the fraction of the stake to allocate, above 0 and up to 1")
	}
	change := (*enroll.Operator).Deallocate
	nothing := "nothing to do: the allocation is not above this fraction"
	if grow {
		change, nothing = (*enroll.Operator).Allocate, "nothing to do: this fraction is already allocated"
	}
	return runOperatorAction(c, func(op *enroll.Operator, ctx context.Context, send bool) ([]enroll.Step, error) {
		return change(op, ctx, share.Uint64(), send)
	}, nothing)
}

func changeDelay(c *cli.Context) error {
	if c.Uint("blocks") > 1<<31 {
		return fmt.Errorf("--blocks %d is too large", c.Uint("blocks"))
	}
	return runOperatorAction(c, (*enroll.Operator).Update,
		"nothing to do: this allocation delay is already set or pending",
		func(e *operatorSession) error {
			e.cfg.AllocationDelay, e.cfg.ChangeDelay = uint32(c.Uint("blocks")), true
			return nil
		})
}

func changeMetadata(c *cli.Context) error {
	at := strings.TrimSpace(c.String("uri"))
	if err := parse.PublicURI(at); err != nil {
		return fmt.Errorf("--uri: %w", err)
	}
	return runOperatorAction(c, (*enroll.Operator).Update, "nothing to do: this metadata URI is already set",
		func(e *operatorSession) error {
			e.cfg.MetadataURI = at
			return nil
		})
}

func changeSocket(c *cli.Context) error {
	if err := checkSocket(c); err != nil {
		return err
	}
	return runOperatorAction(c, (*enroll.Operator).Update, "nothing to do: this socket is already registered",
		func(e *operatorSession) error {
			if e.cfg.Socket = strings.TrimSpace(c.String("socket")); e.cfg.Socket == enroll.NoSocket {
				return e.checkChosenSocket(c)
			}
			return nil
		})
}

func rotateKey(c *cli.Context) error {
	err := runOperatorAction(c, (*enroll.Operator).Rotate,
		"nothing to do: the operator is already registered with this key",
		func(e *operatorSession) error { return e.identity(c) })
	if err == nil && broadcast(c) {
		note(c, "%s", afterRotation)
	}
	return err
}

const afterRotation = `The node cannot vote until it uses the new key:
1. In operator.yaml, set key.keystore, key.password_file and key.vault to the new key's files. Keep data_dir.
   With a remote signer, set keystore, password_file and vault in its configuration instead.
2. Restart the signer, if there is one, and the node.
3. Run "espresso operator status" to see the epoch in which voting resumes.
`

// withAccount runs the transactions that plan returns for the operator's account. It is for one-off actions, as opposed
// to commands that bring the operator to a target state. If there is no transaction to send, it prints the text in the
// parameter nothing.
func withAccount(c *cli.Context, nothing string,
	plan func(*restaking.Account, *operatorSession) ([]enroll.Step, error)) error {
	var e *operatorSession
	return runOperatorAction(c, func(op *enroll.Operator, ctx context.Context, send bool) ([]enroll.Step, error) {
		return op.Do(ctx, send, func(at *bind.CallOpts) ([]enroll.Step, error) { return plan(e.account(at), e) })
	}, nothing, func(opened *operatorSession) error {
		e = opened
		return nil
	})
}

func (e *operatorSession) account(at *bind.CallOpts) *restaking.Account {
	operator := e.cfg.Operator
	if operator == (common.Address{}) {
		operator = e.cfg.Wallet.Address
	}
	return &restaking.Account{Deployment: e.cfg.Deployment, Chain: e.client, Operator: operator, At: at}
}

// showAccount calls read for the operator's account at the latest block, and prints the result as text or JSON.
func showAccount(c *cli.Context, read func(*restaking.Account, *operatorSession) (value any, text string,
	err error)) error {
	e, err := openEnrolment(c)
	if err != nil {
		return err
	}
	defer e.client.Close()
	if err := e.openOperator(c); err != nil {
		return err
	}
	at, err := e.latest(c.Context)
	if err != nil {
		return err
	}
	value, text, err := read(e.account(at), e)
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return printJSON(c.App.Writer, value)
	}
	_, err = fmt.Fprintln(c.App.Writer, strings.TrimRight(text, "\n"))
	return err
}

func allocations(c *cli.Context) error {
	return showAccount(c, func(a *restaking.Account, e *operatorSession) (any, string, error) {
		p, err := e.positionOf(a)
		if err != nil {
			return nil, "", err
		}
		var strategies []common.Address
		var lines []string
		for _, s := range p.Strategies {
			if e.cfg.Strategy != (common.Address{}) && s.Address != e.cfg.Strategy {
				continue
			}
			strategies = append(strategies, s.Address)
			for _, allocation := range s.Allocations {
				lines = append(lines, p.DescribeAllocation(s, allocation))
			}
		}
		all, err := a.Allocations(strategies)
		return all, cmp.Or(strings.Join(lines, "\n"), "nothing is allocated to any operator set"), err
	})
}
