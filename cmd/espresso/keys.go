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

const keysHelp = `An operator has two keys, each in its own encrypted keystore:

  bls    Signs consensus messages. The node or its remote signer needs it at all times.
  ecdsa  Controls the operator's Ethereum account. The node does not need it, so store it elsewhere.

` + slashableHelp + `

"espresso operator init" creates the BLS key of a new node. To create the keys by hand, use
the deployment file of the network that you want to join. A devnet writes
such a file. The files in config-files/deployments only work after the AVS is deployed on that chain.

  espresso keys new --kind ecdsa --keystore keys/ethereum.json
  espresso keys new --kind bls --keystore keys/bls.json --vault vault --deployment deployment.json

The vault directory is the slashing protection database, which records what the BLS key has signed.
Without it, a node follows the chain but does not vote. Never restore it from a backup, and only copy it
in a move with "espresso keys protect". Two nodes with the same key, or a node with an outdated record,
can commit the offenses above. Store the vault outside the node's data directory, so that deleting one
does not delete the other.

The password is the first line of --password-file, or is read from a prompt. Existing files are never
overwritten.`

func keysCommand() *cli.Command { return keysCommandAt(keystore.Standard) }

// keysCommandAt returns the keys command, which encrypts new keystores with the given key derivation cost.
func keysCommandAt(cost keystore.Cost) *cli.Command {
	return &cli.Command{
		Name:        "keys",
		Usage:       "Create, import and list encrypted operator keys",
		Description: keysHelp,
		Subcommands: []*cli.Command{
			{
				Name:  "new",
				Usage: "Generate a key, and initialize slashing protection for a BLS key",
				Description: "For a BLS key, --deployment and --vault create the slashing protection database. " +
					"Without " +
					"that database, the node does not vote.\n\n" +
					"  espresso keys new --kind bls --keystore keys/bls.json --vault vault --deployment " +
					"deployment.json",
				Flags:  append(keyFlags(), deploymentFlag(false), vaultFlag()),
				Action: withExitCode(func(c *cli.Context) error { return makeKey(c, cost, newSecret) }),
			},
			{
				Name:  "import",
				Usage: "Import a key from a keystore (eigensdk, EIP-2335, geth) or an unencrypted file",
				Description: "With --never-signed, the command also initializes slashing protection for a BLS key. " +
					"Only use that flag if the key has never run on any node of this deployment. A key whose safety " +
					"record was lost can sign conflicting messages and be slashed.\n\nDelete the unencrypted file " +
					"after the import.",
				Flags: append(keyFlags(), deploymentFlag(false), vaultFlag(),
					&cli.PathFlag{Name: "from", Usage: "Keystore `FILE` to import"},
					&cli.PathFlag{Name: "from-password-file", Usage: "`FILE` with the password of --from (default: " +
						"prompt)"},
					&cli.PathFlag{Name: "secret-file",
						Usage: "`FILE` with mode 0600 that holds the unencrypted key as 64 hex digits, or a BLS key " +
							"as an eigensdk decimal number"},
					&cli.BoolFlag{Name: "never-signed",
						Usage: "Confirm that the BLS key has never signed for this deployment"}),
				Action: withExitCode(func(c *cli.Context) error { return makeKey(c, cost, importedSecret) }),
			},
			{
				Name:  "list",
				Usage: "List the public keys in a directory; needs no password",
				Flags: []cli.Flag{&cli.PathFlag{Name: "dir", Value: "keys", Usage: "`DIR` with the keystores"},
					&cli.PathFlag{Name: "vault", Usage: "Also show the state of the slashing protection database in " +
						"this `DIR`"}, jsonFlag()},
				Action: withExitCode(listKeys),
			},
			proveCommand(),
			protectCommand(),
		},
	}
}

func keyFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "kind", Required: true, Usage: "`KIND` of key: bls (consensus) or ecdsa (Ethereum " +
			"account)"},
		&cli.PathFlag{Name: "keystore", Required: true, Usage: "Keystore `FILE` to create"},
		&cli.PathFlag{Name: "password-file", Usage: "`FILE` whose first line is the keystore's password (default: " +
			"prompt)"},
		jsonFlag(),
	}
}

func jsonFlag() cli.Flag { return &cli.BoolFlag{Name: "json", Usage: "Print JSON"} }

func vaultFlag() cli.Flag {
	return &cli.PathFlag{Name: "vault",
		Usage: "`DIR` for the slashing protection database (key.vault in operator.yaml); requires --deployment"}
}

func deploymentFlag(required bool) cli.Flag {
	return &cli.PathFlag{Name: "deployment", Required: required,
		Usage: "Deployment `FILE` with the network's contract addresses, such as config-files/deployments/<chain>.json"}
}

// secret holds a private key. Exactly one field is set.
type secret struct {
	bls   *bls.SecretKey
	ecdsa *ecdsa.PrivateKey
}

// madeKey is the JSON output of `keys new` and `keys import`.
type madeKey struct {
	keystore.Info
	Vault string `json:"vault,omitempty"`
}

func makeKey(c *cli.Context, cost keystore.Cost, source func(*cli.Context, keystore.Kind) (secret, error)) error {
	kind := keystore.Kind(c.String("kind"))
	if kind != keystore.BLS && kind != keystore.ECDSA {
		return fmt.Errorf("invalid --kind %q: use bls (consensus) or ecdsa (Ethereum account)", kind)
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
			return fmt.Errorf("the key was saved to %s, but its first safety record could not be written: %w", path,
				err)
		}
	}
	return printKey(c, made)
}

// recordFor returns the deployment for which a new key's slashing protection state (its safety record) must be
// initialized, or nil if the flags do not request that.
func recordFor(c *cli.Context, kind keystore.Kind) (*deploy.Deployment, error) {
	file, dir := c.Path("deployment"), c.Path("vault")
	imported := c.Command.Name == "import"
	switch {
	case file == "" && dir == "" && !(imported && c.Bool("never-signed")):
		return nil, nil
	case kind != keystore.BLS:
		return nil, errors.New("only a bls key has a safety record: remove --deployment, --vault and --never-signed")
	case file == "" || dir == "":
		return nil, errors.New("a safety record needs both --deployment (the network that the key signs for) and " +
			"--vault (the directory for the record)")
	case imported && !c.Bool("never-signed"):
		return nil, errors.New("an imported key may have signed before. If it has never signed for this deployment, " +
			"add --never-signed. Otherwise, remove --vault and transfer its record with `espresso keys protect`")
	}
	// Check the directory now, so that a failure does not leave a new key without slashing protection state.
	if _, err := vault.Inspect(dir); !errors.Is(err, fs.ErrNotExist) {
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
		return s, fmt.Errorf("generate a key: %w", err)
	}
	return s, nil
}

func importedSecret(c *cli.Context, kind keystore.Kind) (s secret, err error) {
	from, plain := c.Path("from"), c.Path("secret-file")
	if (from == "") == (plain == "") {
		return s, errors.New("pass exactly one of --from (a keystore) and --secret-file (an unencrypted key)")
	}
	if plain != "" {
		if kind == keystore.BLS {
			s.bls, err = keystore.ReadBLSSecret(plain)
		} else {
			s.ecdsa, err = keystore.ReadECDSASecret(plain)
		}
		return s, err
	}
	password, err := askPassword(c, "from-password-file", "Password for "+from, false)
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

// askPassword reads the password from the file that flag names. If the flag is not set, it prompts on the terminal,
// with a confirmation if twice is set.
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
		fmt.Fprintf(b, "vault     %s (slashing protection database). "+vaultRule+"\n",
			made.Vault)
	case made.Kind == keystore.BLS:
		fmt.Fprintln(b,
			"vault     none. The node does not vote without a safety record, which --deployment and --vault create.")
	}
	fmt.Fprintln(b,
		"\nStore the password separately from the keystore. If you lose either, the key cannot be recovered.")
	_, err := io.WriteString(c.App.Writer, b.String())
	return err
}

// listedKey is one entry of `keys list`: a keystore, or a slashing protection database with its state.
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
		// Skip passwords and TLS files, which the sample configurations store next to the keystores.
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

// vaultRule is printed by the commands that create a slashing protection database.
const vaultRule = "Never restore it from a backup, and only copy it in a move (docs/operators/keys.md)."
