package main

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"net/url"
	"strings"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/restaking"
)

// changeCommands change one thing about an operator that is registered.
func changeCommands() []*cli.Command {
	command := func(name, usage, description string, act cli.ActionFunc, flags ...cli.Flag) *cli.Command {
		return &cli.Command{Name: name, Usage: usage + "; a dry run without --broadcast", Description: description,
			Flags: append(append(chainFlags(), flags...), sendFlags()...), Action: answering(act)}
	}
	share := func(usage string) cli.Flag { return &cli.StringFlag{Name: "magnitude", Value: "0", Usage: usage} }
	socket := command("socket", "change the address at which other operators reach the node", "",
		changeSocket, &cli.StringFlag{Name: "socket", Required: true,
			Usage: "where peers reach the node: host:port, or a TCP multiaddr with or without /p2p/<id>"})
	socket.Aliases = []string{"update-socket"}
	return []*cli.Command{
		{
			Name: "allocations", Usage: "what operator sets, of this and other AVSs, can slash of the stake",
			Flags: append(chainFlags(), operatorFlag()), Action: answering(allocations),
		},
		command("allocate", "let the operator set slash a larger share of the stake",
			"The share counts after the operator's allocation delay. `stake` does this for members, with a deposit.",
			func(c *cli.Context) error { return allocate(c, true) }, setFlag(),
			share("share of the stake to reach, above 0 and up to 1")),
		command("deallocate", "take back a share of the stake from the operator set",
			"It can be slashed until EigenLayer's deallocation delay is over, unless the operator left that long ago.",
			func(c *cli.Context) error { return allocate(c, false) }, setFlag(),
			share("share of the stake that stays, from 0 and below 1")),
		command("allocation-delay", "change how long the operator's allocations take to count",
			"It binds allocations to every AVS. EigenLayer lets a new delay begin after 126,000 blocks on mainnet.",
			changeDelay, &cli.UintFlag{Name: "blocks", Required: true, Usage: "L1 blocks; 0 is at once"}),
		command("metadata", "say where the operator describes itself",
			"EigenLayer's app reads name, website, description, logo and twitter from the JSON at this address.",
			changeMetadata, &cli.StringFlag{Name: "uri", Required: true, Usage: "https `URL` of the JSON"}),
		socket,
		command("rotate-key", "replace the operator's BLS key",
			"EigenLayer lets go of a key only when nothing can be slashed with it any more: the operator leaves "+
				"both sets, waits for the deallocation delay,\ngives the old key up for good, and joins set 0 with "+
				"the new one. Interrupted, it goes on where it was.\nThe new key needs a vault of its own, and the "+
				"old vault is kept until the wait is over.",
			rotateKey, blsFlag(), blsPasswordFlag(), &cli.StringFlag{Name: "socket", Required: true,
				Usage: "where peers reach the node with the new key"}),
	}
}

func operatorFlag() cli.Flag {
	return &cli.StringFlag{Name: "operator", Usage: "the operator's address (instead of --ecdsa-keystore)"}
}

func blsFlag() cli.Flag {
	return &cli.PathFlag{Name: "bls-keystore", Usage: "the operator's consensus key"}
}

func blsPasswordFlag() cli.Flag {
	return &cli.PathFlag{Name: "bls-password-file", Usage: "password of the BLS keystore (default: ask)"}
}

func allocate(c *cli.Context, grow bool) error {
	share, err := enroll.ParseUnits(c.String("magnitude"), 18)
	full := new(big.Int).SetUint64(enroll.FullMagnitude)
	switch {
	case err != nil || share.Cmp(full) > 0:
		return fmt.Errorf("--magnitude %q: write a share from 0 to 1, e.g. 0.25 for a quarter of the stake",
			c.String("magnitude"))
	case grow && share.Sign() == 0:
		return errors.New("--magnitude is missing: the share of the stake to allocate, above 0 and up to 1")
	}
	return carryOut(c, func(op *enroll.Operator, ctx context.Context, send bool) ([]enroll.Step, error) {
		if grow {
			return op.Allocate(ctx, share.Uint64(), send)
		}
		return op.Deallocate(ctx, share.Uint64(), send)
	}, "nothing to do: the operator set has that share already")
}

func changeDelay(c *cli.Context) error {
	if c.Uint("blocks") > 1<<31 {
		return fmt.Errorf("--blocks %d is longer than a lifetime", c.Uint("blocks"))
	}
	return carryOut(c, (*enroll.Operator).Update, "nothing to do: that is the allocation delay, or will be soon",
		func(e *enrolment) error {
			e.cfg.AllocationDelay, e.cfg.ChangeDelay = uint32(c.Uint("blocks")), true
			return nil
		})
}

func changeMetadata(c *cli.Context) error {
	at := strings.TrimSpace(c.String("uri"))
	if u, err := url.Parse(at); err != nil || u.Host == "" {
		return fmt.Errorf("--uri %q is no URL: write https://… , where everybody can read the JSON", at)
	}
	return carryOut(c, (*enroll.Operator).Update, "nothing to do: the operator describes itself there already",
		func(e *enrolment) error {
			e.cfg.MetadataURI = at
			return nil
		})
}

func changeSocket(c *cli.Context) error {
	if err := checkSocket(c); err != nil {
		return err
	}
	return carryOut(c, (*enroll.Operator).Update, "nothing to do: that is the registered socket",
		func(e *enrolment) error {
			e.cfg.Socket = strings.TrimSpace(c.String("socket"))
			return nil
		})
}

func rotateKey(c *cli.Context) error {
	return carryOut(c, (*enroll.Operator).Rotate, "nothing to do: the operator is a member with this key",
		func(e *enrolment) error { return e.identity(c) })
}

// withAccount lets plan make the steps of something that is no target to reach.
func withAccount(c *cli.Context, nothing string,
	plan func(*restaking.Account, *enrolment) ([]enroll.Step, error)) error {
	var e *enrolment
	return carryOut(c, func(op *enroll.Operator, ctx context.Context, send bool) ([]enroll.Step, error) {
		return op.Do(ctx, send, func(at *bind.CallOpts) ([]enroll.Step, error) { return plan(e.account(at), e) })
	}, nothing, func(opened *enrolment) error {
		e = opened
		return nil
	})
}

func (e *enrolment) account(at *bind.CallOpts) *restaking.Account {
	operator := e.cfg.Operator
	if operator == (common.Address{}) {
		operator = e.cfg.Wallet.Address
	}
	return &restaking.Account{Deployment: e.cfg.Deployment, Chain: e.client, Operator: operator, At: at}
}

// showAccount reads something about an operator at the newest block, and prints it.
func showAccount(c *cli.Context, read func(*restaking.Account, *enrolment) (value any, text string, err error)) error {
	e, err := openEnrolment(c)
	if err != nil {
		return err
	}
	defer e.client.Close()
	if err := e.openOperator(c); err != nil {
		return err
	}
	head, err := e.client.BlockNumber(c.Context)
	if err != nil {
		return fmt.Errorf("ask the RPC for its newest block: %w", err)
	}
	at := &bind.CallOpts{Context: c.Context, BlockNumber: new(big.Int).SetUint64(head)}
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
	return showAccount(c, func(a *restaking.Account, e *enrolment) (any, string, error) {
		d := e.cfg.Deployment
		strategies := append(append([]common.Address{}, d.Strategies...), d.Redistributing...)
		if e.cfg.Strategy != (common.Address{}) {
			strategies = []common.Address{e.cfg.Strategy}
		}
		all, err := a.Allocations(strategies)
		b := new(strings.Builder)
		for _, one := range all {
			fmt.Fprintf(b, "%s of strategy %s to set %d of %s\n", percent(one.Magnitude.Int), one.Strategy,
				one.OperatorSet, one.AVS)
			if one.EffectBlock > 0 {
				fmt.Fprintf(b, "  changes by %s in block %d\n", percent(one.Pending.Int), one.EffectBlock)
			}
		}
		if len(all) == 0 {
			b.WriteString("nothing is allocated to any operator set")
		}
		return all, b.String(), err
	})
}

// percent prints a magnitude as a share of the stake.
func percent(magnitude *big.Int) string {
	return enroll.FormatUnits(magnitude, 16) + " %"
}
