package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

const protectHelp = `A vault knows what its key has signed. These commands carry that knowledge to another machine, in a
JSON file in the manner of EIP-3076, with the same --vault, --keystore and --deployment as always:

  espresso keys protect export … --out protection.json --retire
  espresso keys protect import … --from protection.json --nothing-signed-since --write

Import only ever raises what the vault refuses; without --write it shows what it would do. The node,
or the signer, must be stopped. docs/keys.md has the whole procedure.`

func protectCommand() *cli.Command {
	key := func() []cli.Flag {
		return []cli.Flag{
			&cli.PathFlag{Name: "vault", Required: true, Usage: "the vault's directory"},
			&cli.PathFlag{Name: "keystore", Required: true, Usage: "the BLS keystore"},
			&cli.PathFlag{Name: "password-file", Usage: "its first line is the keystore's password (default: ask)"},
			deploymentFlag(true), jsonFlag(),
		}
	}
	return &cli.Command{
		Name: "protect", Usage: "carry what a BLS key has signed from one machine to another", Description: protectHelp,
		Subcommands: []*cli.Command{
			{
				Name: "export", Usage: "write a vault's protection data to a file",
				Flags: append(key(), &cli.PathFlag{Name: "out", Required: true,
					Usage: "file to write; never overwritten"},
					&cli.BoolFlag{Name: "retire", Usage: "this vault never signs again: the key moves away"}),
				Action: refusing(exportProtection),
			},
			{
				Name: "import", Usage: "raise a vault to what a file says, or arm a new one",
				Flags: append(key(), &cli.PathFlag{Name: "from", Required: true, Usage: "file to read"},
					&cli.BoolFlag{Name: "nothing-signed-since",
						Usage: "for a vault without a whole record: the key has signed nothing, anywhere, after this " +
							"file was written"},
					&cli.BoolFlag{Name: "write", Usage: "do it; without this only show what would change"}),
				Action: refusing(importProtection),
			},
			{
				Name: "show", Usage: "show the state of a vault; needs no password, and nobody has to be stopped",
				Flags: []cli.Flag{&cli.PathFlag{Name: "vault", Required: true, Usage: "the vault's directory"},
					jsonFlag()},
				Action: refusing(showProtection),
			},
		},
	}
}

// vaultState is how a vault is printed.
type vaultState struct {
	Vault   string       `json:"vault"`
	State   string       `json:"state"`
	Signs   bool         `json:"signs"`
	Highest *schema.Rank `json:"highest,omitempty"`
}

func stateOf(dir string, p vault.Protection) vaultState {
	s := vaultState{Vault: dir, State: p.String(), Signs: !p.Observing() && !p.Retired()}
	if top, signed := p.Top(); signed && !p.Observing() {
		s.Highest = (*schema.Rank)(&top)
	}
	return s
}

// readVaultState is the state of a vault for a person; a record that is not whole is a state, too.
func readVaultState(dir string) (vaultState, error) {
	p, err := vault.Inspect(dir)
	if err != nil && !errors.Is(err, vault.ErrNoRecord) {
		return vaultState{}, fmt.Errorf("vault %s: %w", dir, err)
	}
	return stateOf(dir, p), nil
}

func showProtection(c *cli.Context) error {
	s, err := readVaultState(c.Path("vault"))
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return printJSON(c.App.Writer, s)
	}
	_, err = fmt.Fprintf(c.App.Writer, "vault  %s\n       %s\n", s.Vault, s.State)
	return err
}

// openNamedVault opens the vault that the flags name, to look after it.
func openNamedVault(c *cli.Context) (*vault.Vault, *bls.SecretKey, types.Domain, error) {
	d, err := deploy.Load(c.Path("deployment"))
	if err != nil {
		return nil, nil, types.Domain{}, err
	}
	password, err := askPassword(c, "password-file", "Password of "+c.Path("keystore"), false)
	if err != nil {
		return nil, nil, types.Domain{}, err
	}
	key, err := keystore.LoadBLS(c.Path("keystore"), password)
	if err != nil {
		return nil, nil, types.Domain{}, err
	}
	v, err := vault.OpenForMaintenance(c.Path("vault"), key, d.Domain())
	return v, key, d.Domain(), err
}

func exportProtection(c *cli.Context) (err error) {
	if _, err := os.Stat(c.Path("vault")); err != nil {
		return fmt.Errorf("there is no vault: %w", err)
	}
	v, _, domain, err := openNamedVault(c)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	data, err := v.Export()
	if err != nil {
		return fmt.Errorf("vault %s: %w: there is nothing to export", c.Path("vault"), err)
	}
	text, err := vault.EncodeInterchange(data, domain)
	if err != nil {
		return err
	}
	if err := daemon.WriteNew(c.Path("out"), text, 0o600); err != nil {
		return err
	}
	if c.Bool("retire") { // after the file is on disk: the knowledge is never in no place
		if err := v.Retire(); err != nil {
			return err
		}
	}
	s := stateOf(c.Path("vault"), v.Protection())
	if c.Bool("json") {
		return printJSON(c.App.Writer, s)
	}
	b := new(strings.Builder)
	fmt.Fprintf(b, "written  %s (%d bytes)\nvault    %s\n", c.Path("out"), len(text), s.State)
	if s.Signs {
		fmt.Fprintln(b,
			"\nThis vault still signs. The file is out of date as soon as it does: to move the key, export with "+
				"--retire.")
	}
	_, err = io.WriteString(c.App.Writer, b.String())
	return err
}

// importedState is what `keys protect import` prints.
type importedState struct {
	Before  vaultState `json:"before"`
	After   vaultState `json:"after"`
	Others  int        `json:"entries_of_other_keys"`
	Written bool       `json:"written"`
}

func importProtection(c *cli.Context) (err error) {
	text, err := readInterchange(c.Path("from"))
	if err != nil {
		return err
	}
	_, statErr := os.Stat(c.Path("vault"))
	v, key, domain, err := openNamedVault(c)
	if err != nil {
		return err
	}
	defer func() {
		err = errors.Join(err, v.Close())
		if os.IsNotExist(statErr) && !(err == nil && c.Bool("write")) {
			err = errors.Join(err, removeEmptyVault(c.Path("vault")))
		}
	}()
	data, others, err := vault.DecodeInterchange(text, key.Public(), domain)
	if err != nil {
		return fmt.Errorf("%s: %w", c.Path("from"), err)
	}
	before, after, err := v.Import(data, false)
	if err != nil {
		return err
	}
	if c.Bool("write") {
		if !c.Bool("nothing-signed-since") {
			if err := needsConfirmation(before, after); err != nil {
				return err
			}
		}
		if before, after, err = v.Import(data, true); err != nil {
			return err
		}
	}
	return printImport(c, importedState{stateOf(c.Path("vault"), before), stateOf(c.Path("vault"), after), others,
		c.Bool("write")}, after)
}

// needsConfirmation refuses to rely on a file alone: only the operator knows that the key signed nothing after it was
// written.
func needsConfirmation(before, after vault.Protection) error {
	const word = "say --nothing-signed-since if the key has signed nothing, anywhere, after the file was written"
	if before.Observing() {
		return errors.New("this vault has no whole record, so the file is all that is known: " + word)
	}
	was, _ := before.Top()
	if is, _ := after.Top(); before.Retired() && !was.Less(is) {
		return errors.New(
			"this vault is retired: its key signs on another machine, and the file knows nothing newer: " +
				"" + word)
	}
	return nil
}

func printImport(c *cli.Context, s importedState, after vault.Protection) error {
	if c.Bool("json") {
		return printJSON(c.App.Writer, s)
	}
	b := new(strings.Builder)
	fmt.Fprintf(b, "vault   %s\nbefore  %s\nafter   %s\n", s.Before.Vault, s.Before.State, s.After.State)
	if s.Others > 0 {
		fmt.Fprintf(b, "\n%d entries of other keys were left out.\n", s.Others)
	}
	if _, back := after.Comeback(); back {
		fmt.Fprintln(b,
			"\nThe file does not hold all that the key signed, or this vault knows something else, so the node waits "+
				"until\nnothing old can be signed. A whole file goes on at once: export it again if its machine still "+
				"exists.")
	}
	if !s.Written {
		fmt.Fprintln(b, "\nNothing was written: run it again with --write.")
	}
	_, err := io.WriteString(c.App.Writer, b.String())
	return err
}

// removeEmptyVault takes back the directory that a look at a missing vault made.
func removeEmptyVault(dir string) error {
	if err := os.Remove(filepath.Join(dir, "lock")); err != nil && !os.IsNotExist(err) {
		return err
	}
	return os.Remove(dir)
}

// readInterchange reads no more than such a file may have.
func readInterchange(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("protection data: %w", err)
	}
	text, err := io.ReadAll(io.LimitReader(f, vault.MaxInterchange+1))
	return configfile.Text(text), errors.Join(err, f.Close())
}
