package main

import (
	"context"
	"fmt"
	"math/big"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/atomicfile"
)

// transportFlags change how a command reaches the chain, signs or prints, but not what it does. They are ignored when a
// run is matched with an interrupted run that it should complete. So is the account, because each account has its own
// transaction journal. The contracts that --deployment and a rollup's --rpc select must match: see deployedContracts
// and newSenderFor.
var transportFlags = []string{
	"rpc", "l1-rpc", "url", "beacon", "proofs", "sidecar", "deployment", "journal-dir", "max-fee", "max-request-fee",
	"ecdsa-keystore", "ecdsa-password-file", "bls-password-file", "web3signer", "kms-key", "account",
	"json", "broadcast", "dry-run", "calldata", "safe-file", "timeout", "wait", "help", "listen", "every",
	"remote-rpc", "config", "allow-locked",
}

// sendersKey is the context key of the transaction managers that a command has created.
type sendersKey struct{}

// journalTransactions prepares a command to record its transactions on disk, so that an interrupted run can be resumed.
// It adds the flags of the transaction manager, and marks the run as finished once the command has succeeded.
func journalTransactions(command *cli.Command) {
	paysWithVouchers := definesFlag(command, "voucher-dir") // Such a command sends no Ethereum transaction.
	if !definesFlag(command, "broadcast") || !definesFlag(command, "ecdsa-keystore") || paysWithVouchers {
		return
	}
	command.Flags = append(slices.Clone(command.Flags), &cli.PathFlag{
		Name:    "journal-dir",
		EnvVars: []string{"ESPRESSO_JOURNAL_DIR"},
		Usage: "`DIR` that records unfinished transactions, so that a second run completes an interrupted one " +
			"(default: espresso-journal next to the keystore, or ~/.local/state/espresso/journal)",
	})
	if !definesFlag(command, "max-fee") {
		command.Flags = append(command.Flags, maxFeeFlag())
	}
	action := command.Action
	command.Action = func(c *cli.Context) error {
		var senders []*poster.Sender
		c.Context = context.WithValue(c.Context, sendersKey{}, &senders)
		if err := action(c); err != nil {
			return err
		}
		for _, s := range senders {
			// The result has been printed, so an interrupt must not leave the run unfinished in the transaction
			// journal.
			if err := s.Finish(context.WithoutCancel(c.Context)); err != nil {
				return fmt.Errorf("the command succeeded, but its journal could not be updated: %w", err)
			}
		}
		return nil
	}
}

// listenFlag returns the --listen flag of a command that keeps sending transactions until it is stopped.
func listenFlag() cli.Flag {
	return &cli.StringFlag{Name: "listen",
		Usage: "Serve /healthz and /metrics, including the account's balance, on `HOST:PORT`"}
}

// definesFlag reports whether a command has a flag with this main name. It avoids Flag.Names, which runs a regular
// expression, because every start of the binary calls it for all commands.
func definesFlag(command *cli.Command, name string) bool {
	return slices.ContainsFunc(command.Flags, func(f cli.Flag) bool {
		switch f := f.(type) {
		case *cli.StringFlag:
			return f.Name == name
		case *cli.PathFlag:
			return f.Name == name
		case *cli.BoolFlag:
			return f.Name == name
		default:
			return f.Names()[0] == name
		}
	})
}

// newSender returns the transaction manager for the command's account on one chain. It returns nil in a dry run.
func newSender(c *cli.Context, chain poster.Client, wallet enroll.Wallet) (*poster.Sender, error) {
	return newSenderFor(c, chain, wallet, deployedContracts(c))
}

// deployedContracts identifies the deployment that --deployment names, wherever its file is stored. It returns "" if
// there is no such file yet, or if it is a pipe, which cannot be read twice.
func deployedContracts(c *cli.Context) string {
	path := c.Path("deployment")
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return ""
	}
	d, err := deploy.Load(path)
	if err != nil {
		return ""
	}
	return fmt.Sprint(d.EspressoAVS, d.Escrow, d.Market)
}

// newSenderFor is like newSender. contracts identifies what the command calls, so that it never resumes an interrupted
// run that had the same arguments but was for a different deployment or rollup on the same chain.
func newSenderFor(c *cli.Context, chain poster.Client, wallet enroll.Wallet,
	contracts string) (sender *poster.Sender, err error) {
	cfg := poster.SenderConfig{
		Action: actionOf(c) + " on " + contracts,
		Note:   noteLines(c),
	}
	if cfg.MaxFee, err = feeLimit(c); err != nil || !broadcast(c) {
		return nil, err
	}
	// Record transactions on disk only if journalTransactions has prepared the command, and will therefore mark the run
	// as finished. A run that stayed unfinished would make every later run of the command look like a retry of it.
	senders, journaled := c.Context.Value(sendersKey{}).(*[]*poster.Sender)
	if journaled {
		if cfg.Dir, err = journalDir(c); err != nil {
			return nil, err
		}
	}
	sender = poster.NewSender(chain, poster.Signer{Address: wallet.Address, Sign: wallet.Sign}, cfg)
	if journaled {
		*senders = append(*senders, sender)
	}
	return sender, nil
}

// feeLimit returns --max-fee in wei per gas, or the default if the command has no such flag.
func feeLimit(c *cli.Context) (*big.Int, error) {
	text := c.String("max-fee")
	if text == "" {
		return enroll.DefaultMaxFee, nil
	}
	limit, err := enroll.ParseUnits(text, 9)
	if err != nil || limit.Sign() == 0 {
		return nil, fmt.Errorf("invalid --max-fee %q: expected a positive amount of gwei per unit of gas, such as 100",
			text)
	}
	return limit, nil
}

// journalDir returns the directory in which the account's sent transactions are recorded. The default is next to the
// keystore, because that directory outlives a container and is the same from every working directory.
func journalDir(c *cli.Context) (string, error) {
	if dir := c.Path("journal-dir"); dir != "" {
		return dir, nil
	}
	for _, dir := range journalCandidates(c.Path("ecdsa-keystore")) {
		if atomicfile.MkdirAll(dir, 0o700) == nil {
			return dir, nil
		}
	}
	// In the Docker image, the working directory is a volume and the home directory is not writable.
	if err := atomicfile.MkdirAll(journalName, 0o700); err != nil {
		return "", fmt.Errorf("no writable directory for the transaction journal; set --journal-dir: %w", err)
	}
	note(c, "The transaction journal is in ./%s. If this command is interrupted, run it again from the same "+
		"directory.\n", journalName)
	return journalName, nil
}

// journalName is the name of a journal directory next to a keystore, or in the working directory.
const journalName = "espresso-journal"

// journalCandidates returns the default directories of an account's journal, in order of preference. keystore may be
// empty.
func journalCandidates(keystore string) (dirs []string) {
	if keystore != "" {
		dirs = append(dirs, filepath.Join(filepath.Dir(keystore), journalName))
	}
	if state := os.Getenv("XDG_STATE_HOME"); state != "" {
		return append(dirs, filepath.Join(state, "espresso", "journal"))
	}
	if home, err := os.UserHomeDir(); err == nil {
		dirs = append(dirs, filepath.Join(home, ".local", "state", "espresso", "journal"))
	}
	return dirs
}

// actionOf identifies what a command line does, so that a second run can recognize an interrupted one.
func actionOf(c *cli.Context) string {
	var parts []string
	for _, f := range c.Command.Flags {
		name := f.Names()[0]
		if slices.Contains(transportFlags, name) {
			continue
		}
		value := c.String(name)
		switch f.(type) {
		case *cli.StringSliceFlag:
			var values []string
			for _, v := range c.StringSlice(name) {
				values = append(values, canonical(v))
			}
			slices.Sort(values)
			value = strings.Join(values, ",")
		case *cli.PathFlag:
			if path, err := filepath.Abs(value); err == nil && value != "" {
				value = path
			}
		}
		// A flag at its default is left out, so that a release with a new flag still resumes an older run.
		if d, ok := f.(cli.DocGenerationFlag); c.IsSet(name) && (!ok || canonical(value) != canonical(d.GetValue())) {
			parts = append(parts, fmt.Sprintf("--%s=%q", name, canonical(value)))
		}
	}
	slices.Sort(parts)
	_, command, _ := strings.Cut(c.Command.HelpName, " ") // Drop the name of the binary.
	return strings.Join(slices.Concat([]string{releasedName(command)}, parts, c.Args().Slice()), " ")
}

var (
	decimalNumber = regexp.MustCompile(`^[0-9]*\.?[0-9]*$`)
	hexBytes      = regexp.MustCompile(`^(?i)(?:0x)?([0-9a-f]{40,})$`)
)

// canonical gives different spellings of a number or an address, such as 1 and 1.0, the same form.
func canonical(value string) string {
	value = strings.TrimSpace(value)
	if digits := hexBytes.FindStringSubmatch(value); digits != nil {
		return strings.ToLower(digits[1])
	}
	if decimalNumber.MatchString(value) {
		if number, ok := new(big.Rat).SetString(value); ok {
			return number.RatString()
		}
	}
	return value
}
