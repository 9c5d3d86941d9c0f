package main

import (
	"crypto/ecdsa"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ethereum/go-ethereum/crypto"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

const keysHelp = `An operator has two keys, each in an encrypted file of its own:

  bls    signs consensus messages, on the node, all the time. Conflicting signatures are slashed (see below).
  ecdsa  is the operator's Ethereum account. It registers and leaves; the node does not need it, keep it elsewhere.

` + slashableHelp + `

Start with

  espresso keys new --kind ecdsa --keystore keys/ethereum.json
  espresso keys new --kind bls --keystore keys/bls.json --vault vault --deployment config-files/deployments/mainnet.json

The vault is the record of what the BLS key has signed. A node without it only observes, and a copy or an old backup of
it is dangerous: two nodes with one key, or one that forgot, can commit these offenses. Never copy or restore a
vault: "keys protect" moves a key safely. Keep it out of the node's data directory, so that nobody deletes both at once.

Passwords come from the first line of --password-file, or are asked for. Nothing is ever overwritten.`

func keysCommand() *cli.Command { return keysCommandAt(keystore.Standard) }

// keysCommandAt makes keystores whose passwords cost so much to guess.
func keysCommandAt(cost keystore.Cost) *cli.Command {
	return &cli.Command{
		Name:        "keys",
		Usage:       "make, import and list the operator's encrypted keys",
		Description: keysHelp,
		Subcommands: []*cli.Command{
			{
				Name:   "new",
				Usage:  "make a key; for a BLS key also the first safety record",
				Flags:  append(keyFlags(), deploymentFlag(false), vaultFlag()),
				Action: refusing(func(c *cli.Context) error { return makeKey(c, cost, newSecret) }),
			},
			{
				Name: "import",
				Usage: "take a key from another keystore (eigensdk, EIP-2335, geth) or from a file with the plain " +
					"secret",
				Description: "With --never-signed a BLS key gets its first safety record too. Say so only of a key " +
					"that has never run on any node of this deployment:\na key whose record is lost may sign " +
					"conflicting messages, which is slashable. Delete the plain secret afterwards.",
				Flags: append(keyFlags(), deploymentFlag(false), vaultFlag(),
					&cli.PathFlag{Name: "from", Usage: "keystore to read"},
					&cli.PathFlag{Name: "from-password-file", Usage: "its password (default: ask)"},
					&cli.PathFlag{Name: "secret-file",
						Usage: "file of mode 0600 with the plain secret: 64 hex digits, for bls also eigensdk's " +
							"decimal number"},
					&cli.BoolFlag{Name: "never-signed",
						Usage: "the BLS key has never signed for this deployment: write its first safety record"}),
				Action: refusing(func(c *cli.Context) error { return makeKey(c, cost, importedSecret) }),
			},
			{
				Name: "list",
				Usage: "show the public part of the keystores in a directory, and the state of a vault; needs no " +
					"password",
				Flags: []cli.Flag{&cli.PathFlag{Name: "dir", Value: "keys", Usage: "directory to look in"},
					&cli.PathFlag{Name: "vault", Usage: "vault whose state is shown, too"}, jsonFlag()},
				Action: refusing(listKeys),
			},
			protectCommand(),
		},
	}
}

func keyFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "kind", Required: true, Usage: "bls or ecdsa"},
		&cli.PathFlag{Name: "keystore", Required: true, Usage: "file to write"},
		&cli.PathFlag{Name: "password-file", Usage: "its first line is the keystore's password (default: ask)"},
		jsonFlag(),
	}
}

func jsonFlag() cli.Flag { return &cli.BoolFlag{Name: "json", Usage: "print JSON"} }

func vaultFlag() cli.Flag {
	return &cli.PathFlag{Name: "vault",
		Usage: "directory for the BLS key's safety record, key.vault in operator.yaml (with --deployment)"}
}

func deploymentFlag(required bool) cli.Flag {
	return &cli.PathFlag{Name: "deployment", Required: required,
		Usage: "file with the addresses on the chain you serve, config-files/deployments/<chain>.json"}
}

// secret is one of the two kinds of key.
type secret struct {
	bls   *bls.SecretKey
	ecdsa *ecdsa.PrivateKey
}

// madeKey is what `keys new` and `keys import` print.
type madeKey struct {
	keystore.Info
	Vault string `json:"vault,omitempty"`
}

func makeKey(c *cli.Context, cost keystore.Cost, source func(*cli.Context, keystore.Kind) (secret, error)) error {
	kind := keystore.Kind(c.String("kind"))
	if kind != keystore.BLS && kind != keystore.ECDSA {
		return fmt.Errorf("--kind is %q: use bls (consensus) or ecdsa (Ethereum account)", kind)
	}
	d, err := recordFor(c, kind)
	if err != nil {
		return err
	}
	path := c.Path("keystore")
	if _, err := os.Lstat(path); err == nil {
		return fmt.Errorf("%s: %w", path, keystore.ErrExists)
	}
	key, err := source(c, kind)
	if err != nil {
		return err
	}
	password, err := askPassword(c, "password-file", "New password for "+path, true)
	if err != nil {
		return err
	}
	if key.bls != nil {
		err = keystore.CreateBLS(path, key.bls, password, cost)
	} else {
		err = keystore.CreateECDSA(path, key.ecdsa, password, cost)
	}
	if err != nil {
		return err
	}
	made := madeKey{}
	if made.Info, err = keystore.Inspect(path); err != nil {
		return err
	}
	if d != nil {
		made.Vault = c.Path("vault")
		if err := vault.Init(made.Vault, key.bls, d.Domain()); err != nil {
			return fmt.Errorf("the key is in %s, but its first safety record could not be written: %w", path, err)
		}
	}
	return printKey(c, made)
}

// recordFor decides whether a first safety record is due, and for which deployment; nil: none.
func recordFor(c *cli.Context, kind keystore.Kind) (*deploy.Deployment, error) {
	file, dir := c.Path("deployment"), c.Path("vault")
	imported := c.Command.Name == "import"
	switch {
	case file == "" && dir == "" && !(imported && c.Bool("never-signed")):
		return nil, nil
	case kind != keystore.BLS:
		return nil, errors.New("only a bls key has a safety record: leave --deployment, --vault and --never-signed out")
	case file == "" || dir == "":
		return nil, errors.New("a safety record needs both --deployment (what the key will sign for) and --vault " +
			"(where the record goes)")
	case imported && !c.Bool("never-signed"):
		return nil, errors.New("an imported key may have signed before: if it never did for this deployment say " +
			"--never-signed, otherwise leave --vault out, and carry its record over with `espresso keys protect`")
	}
	if _, err := vault.Inspect(dir); !errors.Is(err, fs.ErrNotExist) { // before there is a key without a record
		return nil, fmt.Errorf("--vault %s: %w: each key needs a directory of its own", dir, vault.ErrExists)
	}
	return deploy.Load(file)
}

func newSecret(_ *cli.Context, kind keystore.Kind) (s secret, err error) {
	if kind == keystore.BLS {
		s.bls, err = bls.NewSecretKey(rand.Reader)
	} else {
		s.ecdsa, err = crypto.GenerateKey()
	}
	if err != nil {
		return s, fmt.Errorf("make a key: %w", err)
	}
	return s, nil
}

func importedSecret(c *cli.Context, kind keystore.Kind) (s secret, err error) {
	from, plain := c.Path("from"), c.Path("secret-file")
	if (from == "") == (plain == "") {
		return s, errors.New("say where the key is: --from (a keystore) or --secret-file (a plain secret)")
	}
	if plain != "" {
		if kind == keystore.BLS {
			s.bls, err = keystore.ReadBLSSecret(plain)
		} else {
			s.ecdsa, err = keystore.ReadECDSASecret(plain)
		}
		return s, err
	}
	password, err := askPassword(c, "from-password-file", "Password of "+from, false)
	if err != nil {
		return s, err
	}
	if kind == keystore.BLS {
		s.bls, err = keystore.LoadBLS(from, password)
	} else {
		s.ecdsa, err = keystore.LoadECDSA(from, password)
	}
	return s, err
}

// askPassword reads the password file that a flag names, or asks on the terminal.
func askPassword(c *cli.Context, flag, label string, twice bool) (keystore.Password, error) {
	if path := c.Path(flag); path != "" {
		return keystore.ReadPasswordFile(path)
	}
	return keystore.Prompt(c.Context, os.Stdin, os.Stderr, label, twice)
}

func printKey(c *cli.Context, made madeKey) error {
	if c.Bool("json") {
		return printJSON(c.App.Writer, made)
	}
	b := new(strings.Builder)
	fmt.Fprintf(b, "keystore  %s (%s, %s)\npublic    %s\n", made.Path, made.Kind, made.Format, made.Public)
	switch {
	case made.Vault != "":
		fmt.Fprintf(b, "vault     %s: the first safety record. Never copy it, never restore it from a backup.\n",
			made.Vault)
	case made.Kind == keystore.BLS:
		fmt.Fprintln(b,
			"vault     none: without a safety record a node only observes (--deployment and --vault write the first "+
				"one)")
	}
	fmt.Fprintln(b, "\nKeep the password somewhere else than the file. There is no way back without both.")
	_, err := io.WriteString(c.App.Writer, b.String())
	return err
}

// listedKey is one line of `keys list`: a keystore, or a vault with its state.
type listedKey struct {
	keystore.Info
	State string `json:"state,omitempty"`
}

func listKeys(c *cli.Context) error {
	entries, err := os.ReadDir(c.Path("dir"))
	if err != nil {
		return fmt.Errorf("list keys: %w", err)
	}
	found := []listedKey{}
	var others []string
	for _, e := range entries {
		path := filepath.Join(c.Path("dir"), e.Name())
		// as config-files names them
		if e.IsDir() || slices.Contains([]string{".password", ".crt", ".key"}, filepath.Ext(path)) {
			continue
		}
		info, err := keystore.Inspect(path)
		if err != nil {
			others = append(others, err.Error())
			continue
		}
		found = append(found, listedKey{Info: info})
	}
	if dir := c.Path("vault"); dir != "" {
		s, err := readVaultState(dir)
		if err != nil {
			return err
		}
		found = append(found, listedKey{Info: keystore.Info{Kind: "vault", Path: dir}, State: s.State})
	}
	if c.Bool("json") {
		return printJSON(c.App.Writer, found)
	}
	b := new(strings.Builder)
	for _, k := range found {
		fmt.Fprintf(b, "%-5s  %-8s  %s\n       %s\n", k.Kind, k.Format, k.Path, k.Public+k.State)
	}
	if len(others) > 0 {
		fmt.Fprintf(b, "\nNot keystores:\n  %s\n", strings.Join(others, "\n  "))
	}
	_, err = io.WriteString(c.App.Writer, b.String())
	return err
}

func printJSON(w io.Writer, v any) error {
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	return enc.Encode(v)
}
