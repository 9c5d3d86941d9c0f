package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/doppelganger"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// Exit codes of every command (docs/exit-codes.md).
const (
	exitRefused = 1 // bad input, or something that this program will not do; the sentence on stderr says what to change
	exitBroken  = 2 // a fault of this program, its disk or its surroundings: a supervisor may start it again
)

// surroundings are faults that pass without a change of the command or its files.
var surroundings = []error{
	syscall.ENOSPC, syscall.EDQUOT, syscall.EIO, syscall.EROFS, syscall.EADDRINUSE, syscall.ECONNREFUSED,
	syscall.ECONNRESET, syscall.EHOSTUNREACH, syscall.ENETUNREACH, syscall.EMFILE, syscall.ENOMEM,
	os.ErrDeadlineExceeded, context.DeadlineExceeded, context.Canceled,
	vault.ErrBroken, poster.ErrJournal, cases.ErrDamaged, chain.ErrUnavailable, aggregator.ErrDisk, slasher.ErrDisk,
	store.ErrCorrupt, chain.ErrDamagedPosition, archive.ErrUnavailable,
}

// codeOf sorts an error; what it does not know is otherwise.
func codeOf(err error, otherwise int) int {
	var coded cli.ExitCoder
	var input daemon.InputError
	var twin *doppelganger.Sighting
	is := func(fault error) bool { return errors.Is(err, fault) }
	switch {
	case errors.As(err, &twin): // started again, it would sign beside the other machine
		return exitRefused
	case errors.As(err, &coded) && coded.ExitCode() <= exitBroken:
		return coded.ExitCode()
	case slices.ContainsFunc(surroundings, is):
		return exitBroken
	// the others are the command line library's own: no such command, missing flags
	case errors.As(err, &input), errors.As(err, &coded), strings.HasPrefix(err.Error(), "Required flag"):
		return exitRefused
	default:
		return otherwise
	}
}

// finish prints an error once and gives its exit code.
func finish(err error) int {
	if err == nil {
		return 0
	}
	switch text := err.Error(); text {
	case "":
	case context.Canceled.Error():
		fmt.Fprintln(os.Stderr, "espresso: interrupted before it was done")
	default:
		fmt.Fprintln(os.Stderr, "espresso:", text+advice(err))
	}
	return codeOf(err, exitBroken)
}

// endProgram is for a fault after which nothing can be written: it tells and ends at once.
func endProgram(err error) { os.Exit(finish(err)) }

// advice is what to do about a fault of the surroundings, whichever file met it.
func advice(err error) string {
	var damage *store.DamageError
	switch {
	case errors.As(err, &damage):
		return "\n" + damage.Remedy()
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		return "\nThe disk is full. Make room and start again: what was written is whole, and nothing was signed " +
			"after this."
	case errors.Is(err, syscall.EADDRINUSE):
		return "\nAnother program has the port: stop that one, or choose another port."
	case errors.Is(err, syscall.ECONNREFUSED):
		return "\nNothing listens at that address: name another one, or start what should. `espresso devnet` has " +
			"everything on one machine."
	default:
		return ""
	}
}

// refusing gives an action's errors their exit code: refused, unless this machine's own files or its surroundings are
// at fault.
func refusing(action cli.ActionFunc) cli.ActionFunc {
	return func(c *cli.Context) error {
		err := action(c)
		if err == nil || codeOf(err, exitRefused) != exitRefused {
			return err
		}
		return cli.Exit(err, exitRefused)
	}
}

// failure is what --json prints when a command fails.
type failure struct {
	Error struct {
		Code    int    `json:"code"` // exit code
		Message string `json:"message"`
	} `json:"error"`
}

// answering is refusing for commands whose --json has errors, too: on stdout, beside the sentence on stderr.
func answering(action cli.ActionFunc) cli.ActionFunc {
	return refusing(func(c *cli.Context) error {
		err := action(c)
		if err == nil || !c.Bool("json") {
			return err
		}
		var f failure
		f.Error.Code, f.Error.Message = codeOf(err, exitRefused), err.Error()+advice(err)
		return errors.Join(err, printJSON(c.App.Writer, f))
	})
}

// untilStopped runs a program that goes on until somebody stops it, which is no fault, however far it had come.
func untilStopped(run cli.ActionFunc) cli.ActionFunc {
	return func(c *cli.Context) error {
		followLogSignal(c.Context)
		err := run(c)
		if errors.Is(err, context.Canceled) && c.Context.Err() != nil {
			return nil
		}
		return err
	}
}

// staying keeps a program that refused from being started again by a supervisor that does not look at exit codes: with
// --stay it tells and waits to be stopped. Started again, a node whose key signs elsewhere could sign beside it.
func staying(run cli.ActionFunc) cli.ActionFunc {
	return func(c *cli.Context) error {
		err := run(c)
		if err == nil || !c.Bool("stay") || codeOf(err, exitBroken) != exitRefused {
			return err
		}
		finish(err)
		fmt.Fprintln(os.Stderr, "espresso: a restart does not mend this; waiting to be stopped")
		<-c.Context.Done()
		return cli.Exit("", exitRefused)
	}
}
