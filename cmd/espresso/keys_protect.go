package main

import (
	"cmp"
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
	"github.com/espresso-avs/espresso/internal/app/onboard"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

const protectHelp = `The slashing protection database records what a BLS key has signed. These commands move
that history to another machine, in a JSON file that is modeled on EIP-3076. They take the database,
the keystore, its password file and the deployment from operator.yaml, unless flags name them.

Stop the node, and export on the old machine. Copy all of the node's files, and import on the new one:

  espresso keys protect export --out protection.json --retire
  espresso keys protect import --from protection.json --nothing-signed-since --write

An import never removes a restriction from an existing database. Without --write, it only shows what
would change. If it takes its paths from operator.yaml, it fails if the copied database was not
retired, or if the copy is incomplete. See docs/operators/keys.md for the full procedure.`

func protectCommand() *cli.Command {
	database := func() []cli.Flag {
		return []cli.Flag{nodeConfigFlag(), jsonFlag(),
			&cli.PathFlag{Name: "vault", Usage: "`DIR` of the slashing protection database (default: key.vault)"}}
	}
	key := func() []cli.Flag {
		return append(database(), deploymentFlag(false),
			&cli.PathFlag{Name: "keystore", Usage: "BLS keystore `FILE` (default: key.keystore)"},
			&cli.PathFlag{Name: "password-file", Usage: "`FILE` whose first line is the keystore's password " +
				"(default: key.password_file for the node's keystore, and otherwise a prompt)"})
	}
	return &cli.Command{
		Name: "protect", Usage: "Export, import and inspect slashing protection data", Description: protectHelp,
		Subcommands: []*cli.Command{
			{
				Name: "export", Usage: "Export slashing protection data to a file",
				Flags: append(key(), &cli.PathFlag{Name: "out", Required: true,
					Usage: "`FILE` to create; it must not exist yet"},
					&cli.BoolFlag{Name: "retire", Usage: "Disable signing with this database, because the key is " +
						"moving to another machine"}),
				Action: withNodeFiles(exportProtection),
			},
			{
				Name: "import", Usage: "Import slashing protection data into a new or existing database",
				Flags: append(key(), &cli.PathFlag{Name: "from", Required: true,
					Usage: "`FILE` with the signing history to import"},
					&cli.BoolFlag{Name: "nothing-signed-since",
						Usage: "Confirm that the key has not signed anything on any machine since the file was " +
							"exported; required if the slashing protection database is new or damaged"},
					&cli.BoolFlag{Name: "write",
						Usage: "Apply the import; without this flag, the command is a dry run"}),
				Action: withNodeFiles(importProtection),
			},
			{
				Name: "show", Usage: "Show the state of a slashing protection database, even while the node runs",
				Flags:  database(),
				Action: withNodeFiles(showProtection),
			},
		},
	}
}

// vaultState is the printed state of a slashing protection database.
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

// readVaultState returns the state of the slashing protection database in dir. If its record of the last vote is
// missing or damaged, that is reported as a state, not as an error.
func readVaultState(dir string) (vaultState, error) {
	p, err := vault.Inspect(dir)
	if err != nil && !errors.Is(err, vault.ErrNoRecord) {
		return vaultState{}, fmt.Errorf("vault %s: %w", dir, err)
	}
	return stateOf(dir, p), nil
}

func showProtection(c *cli.Context, _ *protectedNode) error {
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

// openNamedVault unlocks the BLS key and opens the slashing protection database for maintenance.
func openNamedVault(c *cli.Context) (*vault.Vault, *bls.SecretKey, types.Domain, error) {
	d, err := deploy.Load(c.Path("deployment"))
	if err != nil {
		return nil, nil, types.Domain{}, err
	}
	password, err := askPassword(c, "password-file", "Password for "+c.Path("keystore"), false)
	if err != nil {
		return nil, nil, types.Domain{}, err
	}
	key, err := keystore.LoadBLS(c.Path("keystore"), password)
	if err != nil {
		return nil, nil, types.Domain{}, err
	}
	v, err := vault.OpenForMaintenance(c.Path("vault"), key, d.Domain())
	if errors.Is(err, vault.ErrOtherKey) {
		err = explainOtherKey(c.Path("vault"), err)
	}
	return v, key, d.Domain(), err
}

// explainOtherKey adds a remedy to the error for a database that belongs to a different key.
func explainOtherKey(dir string, err error) error {
	if p, failed := vault.Inspect(dir); failed == nil {
		if _, signed := p.Top(); !signed {
			return fmt.Errorf("%w\nThat key has never signed, so `espresso operator init` probably created it on this "+
				"machine. If you do not use it, run `mv %s %s.unused`, and repeat this command", err, dir, dir)
		}
	}
	return err
}

func exportProtection(c *cli.Context, node *protectedNode) (err error) {
	if _, err := os.Stat(c.Path("vault")); err != nil {
		return fmt.Errorf("no slashing protection database at --vault or key.vault: %w", err)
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
	if node != nil && node.configured && (c.Bool("retire") || v.Protection().Retired()) {
		if err := writeFileList(c.Path("out"), node.Config); err != nil {
			return errors.Join(err, os.Remove(c.Path("out")))
		}
	}
	// Retire the database, which stops it from signing, only after the exported file is on disk, so that the signing
	// history cannot be lost.
	if c.Bool("retire") {
		if err := v.Retire(); err != nil {
			return err
		}
	}
	s := stateOf(c.Path("vault"), v.Protection())
	exported := exportedState{vaultState: s}
	if node != nil && !s.Signs {
		exported.Copy = nodeDirectories(cmp.Or(c.Path("config"), onboard.FindConfig()), node.Config)
	}
	return printExport(c, exported, len(text))
}

// exportedState is the JSON output of `keys protect export`.
type exportedState struct {
	vaultState
	Copy []string `json:"copy,omitempty"` // The directories with the files that must move with a retired key.
}

func printExport(c *cli.Context, s exportedState, size int) error {
	if c.Bool("json") {
		return printJSON(c.App.Writer, s)
	}
	b := new(strings.Builder)
	fmt.Fprintf(b, "written  %s (%d bytes)\nvault    %s\n", c.Path("out"), size, s.State)
	for _, dir := range s.Copy {
		fmt.Fprintf(b, "copy     %s\n", dir)
	}
	if s.Signs {
		fmt.Fprintln(b,
			"\nThis database still signs, and the file is outdated after its next signature. To move the key, remove "+
				"the file, and export again with --retire.")
	}
	_, err := io.WriteString(c.App.Writer, b.String())
	return err
}

// importedState is the JSON output of `keys protect import`.
type importedState struct {
	Before  vaultState `json:"before"`
	After   vaultState `json:"after"`
	Others  int        `json:"entries_of_other_keys"`
	Written bool       `json:"written"`
}

func importProtection(c *cli.Context, node *protectedNode) (err error) {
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
	if node != nil {
		if err := checkMove(c, node, before, data.Protection); err != nil {
			return err
		}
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

// needsConfirmation returns an error if, after an import, slashing protection would rely on the imported file alone.
// Only the operator can know that the key has not signed anything since the file was exported.
func needsConfirmation(before, after vault.Protection) error {
	const remedy = "if the key has not signed anything on any machine since the export, add --nothing-signed-since"
	if before.Observing() {
		return errors.New("this database has no intact record, so the file is the only signing history: " + remedy)
	}
	was, _ := before.Top()
	if is, _ := after.Top(); before.Retired() && !was.Less(is) {
		return errors.New("this database is retired because its key moved to another machine, and the file " +
			"contains nothing newer: " + remedy)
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
		fmt.Fprintf(b, "\nSkipped %d entries that belong to other keys.\n", s.Others)
	}
	if _, back := after.Comeback(); back {
		fmt.Fprintln(b,
			"\nThe file does not contain the key's complete signing history, or it conflicts with this "+
				"database.\nThe node will not vote until it has recovered. To resume immediately, export a complete "+
				"file\nfrom the old machine, if that machine still exists.")
	}
	if !s.Written {
		fmt.Fprintln(b, "\nNothing was written. Add --write to apply the import.")
	}
	_, err := io.WriteString(c.App.Writer, b.String())
	return err
}

// removeEmptyVault removes the directory that was created by opening a database that did not exist.
func removeEmptyVault(dir string) error {
	if err := os.Remove(filepath.Join(dir, "lock")); err != nil && !os.IsNotExist(err) {
		return err
	}
	return os.Remove(dir)
}

// readInterchange reads a slashing protection file. It stops one byte after the size limit, so that the decoder rejects
// an oversized file.
func readInterchange(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("open the slashing protection file: %w", err)
	}
	text, err := io.ReadAll(io.LimitReader(f, vault.MaxInterchange+1))
	return configfile.Text(text), errors.Join(err, f.Close())
}
