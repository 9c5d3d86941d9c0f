package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/restaking"
)

const appointeeHelp = `An appointee is an account that can perform specific actions for an operator, such as updating
its socket, and nothing else. It runs the usual commands with its own key and --operator. The rights are:

  allocate  allocation-delay  join  leave  metadata
  register-key  remove-key  socket  contest  claimer

You can also pass a contract address and a function selector, as 0x…:0x12345678.

  espresso operator appointee add --appointee 0x… --right socket --right metadata …
  espresso operator socket --operator 0x… --ecdsa-keystore keys/appointee.json --socket HOST:PORT …`

const adminHelp = `An admin can do everything for an operator except move its stake. That includes adding appointees
and other admins. A proposed admin must accept the role. The operator's own account stays an admin
unless you pass --hand-over.

  espresso operator admin add --admin 0x… …
  espresso operator admin accept --operator 0x… --ecdsa-keystore keys/admin.json …`

func rightsCommands() []*cli.Command {
	sending := func(name, usage string, act cli.ActionFunc, flags ...cli.Flag) *cli.Command {
		return &cli.Command{Name: name, Usage: usage, Action: withJSONError(act),
			Flags: append(append(chainFlags(), flags...), sendFlags()...)}
	}
	admin := &cli.StringFlag{Name: "admin", Required: true, Usage: "`ADDRESS` of the admin"}
	appointee := func(required bool) cli.Flag {
		return &cli.StringFlag{Name: "appointee", Required: required, Usage: "`ADDRESS` of the appointee"}
	}
	right := &cli.StringSliceFlag{Name: "right", Required: true, Usage: "`RIGHT` that the appointee may use, such " +
		"as socket (changing the network address of the operator); can be repeated"}
	return []*cli.Command{
		{Name: "admin", Usage: "Manage the accounts that have full control of the operator", Description: adminHelp,
			Subcommands: []*cli.Command{
				{Name: "list", Usage: "List the current and proposed admins", Action: withJSONError(listAdmins),
					Flags: append(chainFlags(), operatorFlag())},
				sending("add", "Propose an admin", addAdmin, admin, &cli.BoolFlag{Name: "hand-over",
					Usage: "Revoke the rights of the operator's own account once the first admin accepts"}),
				sending("accept", "Accept the admin role for --operator", acceptAdmin),
				sending("remove", "Remove an admin or cancel a proposal", removeAdmin, admin),
			}},
		{Name: "appointee", Usage: "Manage the accounts that have specific rights for the operator",
			Description: appointeeHelp,
			Subcommands: []*cli.Command{
				{Name: "list", Usage: "List the appointees and their rights", Action: withJSONError(listAppointees),
					Flags: append(chainFlags(), operatorFlag(), appointee(false))},
				sending("add", "Grant rights to an appointee", func(c *cli.Context) error { return appoint(c, false) },
					appointee(true), right),
				sending("remove", "Revoke rights from an appointee", func(c *cli.Context) error {
					return appoint(c,
						true)
				},
					appointee(true), right),
			}},
	}
}

func listAdmins(c *cli.Context) error {
	return showAccount(c, func(a *restaking.Account, _ *operatorSession) (any, string, error) {
		all, err := a.Admins()
		b := new(strings.Builder)
		for _, who := range all.Admins {
			fmt.Fprintf(b, "%s admin\n", who)
		}
		for _, who := range all.Pending {
			fmt.Fprintf(b, "%s proposed, has not accepted\n", who)
		}
		return all, b.String(), err
	})
}

func addAdmin(c *cli.Context) error {
	who, err := address(c, "admin")
	if err != nil {
		return err
	}
	return withAccount(c, "nothing to do: the account is already an admin or a proposed admin",
		func(a *restaking.Account, _ *operatorSession) ([]enroll.Step, error) {
			return a.ProposeAdmin(c.Context, who, c.Bool("hand-over"))
		})
}

func acceptAdmin(c *cli.Context) error {
	if c.String("operator") == "" {
		return fmt.Errorf("--operator is missing: pass the operator that proposed this account as an admin")
	}
	return withAccount(c, "nothing to do: the account is an admin already",
		func(a *restaking.Account, e *operatorSession) ([]enroll.Step, error) {
			return a.AcceptAdmin(e.cfg.Wallet.Address)
		})
}

func removeAdmin(c *cli.Context) error {
	who, err := address(c, "admin")
	if err != nil {
		return err
	}
	return withAccount(c, "nothing to do: the account is not an admin",
		func(a *restaking.Account, _ *operatorSession) ([]enroll.Step, error) { return a.RemoveAdmin(who) })
}

func listAppointees(c *cli.Context) error {
	who, err := addressFlag(c, "appointee", common.Address{})
	if err != nil {
		return err
	}
	return showAccount(c, func(a *restaking.Account, _ *operatorSession) (any, string, error) {
		b := new(strings.Builder)
		if who != (common.Address{}) {
			rights, err := a.Appointed(who)
			for _, r := range rights {
				fmt.Fprintln(b, r)
			}
			return rights, orElse(b, "the account has no rights"), err
		}
		all, err := a.Appointees()
		for _, name := range slices.Sorted(maps.Keys(all)) {
			for _, one := range all[name] {
				fmt.Fprintf(b, "%-16s %s\n", name, one)
			}
		}
		return all, orElse(b, "no account has any of the rights listed in `espresso operator appointee --help`"), err
	})
}

func orElse(b *strings.Builder, nothing string) string {
	if b.Len() == 0 {
		return nothing
	}
	return b.String()
}

func appoint(c *cli.Context, revoke bool) error {
	who, err := address(c, "appointee")
	if err != nil {
		return err
	}
	return withAccount(c, "nothing to do: the rights are already as requested",
		func(a *restaking.Account, e *operatorSession) ([]enroll.Step, error) {
			var rights []restaking.Right
			for _, text := range c.StringSlice("right") {
				r, err := restaking.ParseRight(e.cfg.Deployment, text)
				if err != nil {
					return nil, fmt.Errorf("--right: %w", err)
				}
				rights = append(rights, r)
			}
			return a.Appoint(who, rights, revoke)
		})
}
