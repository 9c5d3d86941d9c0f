package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/ethereum/go-ethereum/rpc"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/signer"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/doppelganger"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/remote"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// These are the exit codes of every command. See docs/reference/exit-codes.md.
const (
	// exitRejected means that the input was invalid or the action was rejected. A restart does not help.
	exitRejected = 1
	// exitRuntimeError means a runtime error in the binary, its disk or its environment. A supervisor may restart it.
	exitRuntimeError = 2
)

// runtimeErrors lists the errors that can go away without a change to the command line or the configuration.
var runtimeErrors = []error{
	syscall.ENOSPC, syscall.EDQUOT, syscall.EIO, syscall.EROFS, syscall.EADDRINUSE, syscall.ECONNREFUSED,
	syscall.ECONNRESET, syscall.EHOSTUNREACH, syscall.ENETUNREACH, syscall.EMFILE, syscall.ENOMEM,
	os.ErrDeadlineExceeded, context.DeadlineExceeded, context.Canceled,
	vault.ErrBroken, poster.ErrJournal, cases.ErrDamaged, chain.ErrUnavailable, aggregator.ErrDisk, slasher.ErrDisk,
	store.ErrCorrupt, chain.ErrDamagedPosition, archive.ErrUnavailable, remote.ErrUnreachable, signer.ErrUnavailable,
	syscall.EPIPE, syscall.ETIMEDOUT, syscall.EADDRNOTAVAIL,
}

// isServerFailure reports whether a server's name did not resolve, or the server closed the connection or is
// overloaded.
func isServerFailure(err error) bool {
	var request *url.Error
	var status rpc.HTTPError
	return errors.As(err, new(*net.DNSError)) ||
		errors.As(err, &request) && (errors.Is(request, io.EOF) || errors.Is(request, io.ErrUnexpectedEOF)) ||
		errors.As(err, &status) && (status.StatusCode >= 500 || status.StatusCode == http.StatusTooManyRequests)
}

// codeOf returns the exit code for err. If it does not recognize the error, it returns the parameter otherwise.
func codeOf(err error, otherwise int) int {
	var coded cli.ExitCoder
	var input daemon.InputError
	var sighting *doppelganger.Sighting
	is := func(target error) bool { return errors.Is(err, target) }
	switch {
	case errors.As(err, &sighting): // Another process uses this key, so a restart could double-sign.
		return exitRejected
	case errors.As(err, &coded) && coded.ExitCode() <= exitRuntimeError:
		return coded.ExitCode()
	case slices.ContainsFunc(runtimeErrors, is), isServerFailure(err), errors.As(err, new(daemon.RuntimeError)):
		return exitRuntimeError
	// Any other exit code comes from the command line library, and reports an unknown command or a missing flag.
	case errors.As(err, &input), errors.As(err, &coded), strings.HasPrefix(err.Error(), "Required flag"):
		return exitRejected
	default:
		return otherwise
	}
}

// finish prints err to standard error and returns its exit code. It returns 0 if err is nil. It first writes the
// log lines that are still queued.
func finish(err error) int {
	daemon.FlushOutput(context.Background())
	if err == nil {
		return 0
	}
	switch text := err.Error(); text {
	case "":
	case context.Canceled.Error():
		printError("interrupted before the command finished")
	default:
		printError(text + advice(err))
	}
	return codeOf(err, exitRuntimeError)
}

// endProgram prints err and exits immediately. It is for errors after which no more data may be written.
func endProgram(err error) { os.Exit(finish(err)) }

// advice returns a remedy to append to err, or "" if none is known.
func advice(err error) string {
	var damage *store.DamageError
	switch {
	case errors.As(err, &damage):
		return "\n" + damage.Remedy()
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		return "\nThe disk is full. Free up space and restart. The stored data is intact, and nothing was signed " +
			"after this error."
	case errors.Is(err, os.ErrPermission):
		return ownerAdvice(err, os.Geteuid())
	case errors.Is(err, syscall.EADDRINUSE):
		return "\nAnother process is using the port. Stop that process, or choose a different port."
	case errors.Is(err, syscall.ECONNREFUSED):
		return "\nNothing is listening at that address. Check the address and that the service is running. To run a " +
			"complete network on this machine, use `espresso devnet`."
	default:
		return ""
	}
}

// withExitCode wraps action so that its errors get exit code 1, unless codeOf recognizes them as runtime errors.
func withExitCode(action cli.ActionFunc) cli.ActionFunc {
	return func(c *cli.Context) error {
		err := action(c)
		if err == nil || codeOf(err, exitRejected) != exitRejected {
			return err
		}
		return cli.Exit(err, exitRejected)
	}
}

// failure is the JSON output of a command that fails.
type failure struct {
	Error struct {
		Code    int    `json:"code"` // The exit code.
		Message string `json:"message"`
	} `json:"error"`
}

// withJSONError is like withExitCode. If --json is given, it also prints the error as JSON to standard output.
func withJSONError(action cli.ActionFunc) cli.ActionFunc {
	return withExitCode(func(c *cli.Context) error {
		err := action(c)
		if err == nil || !c.Bool("json") {
			return err
		}
		var f failure
		f.Error.Code, f.Error.Message = codeOf(err, exitRejected), err.Error()+advice(err)
		return errors.Join(err, printJSON(c.App.Writer, f))
	})
}

// untilStopped wraps the action of a long-running service. A shutdown by signal counts as success, even during startup.
// SIGUSR1 changes the log level while the action runs.
func untilStopped(run cli.ActionFunc) cli.ActionFunc {
	return func(c *cli.Context) error {
		queueOutput()
		surviveClosedOutput()
		followLogSignal(c.Context)
		err := run(c)
		if errors.Is(err, context.Canceled) && c.Context.Err() != nil {
			return nil
		}
		return err
	}
}

// withStay implements --stay: after an error with exit code 1, it prints the error and waits for a signal instead of
// exiting. This keeps a supervisor that ignores exit codes from restarting the node, which could then sign alongside
// another process that uses the same key.
func withStay(run cli.ActionFunc) cli.ActionFunc {
	return func(c *cli.Context) error {
		err := run(c)
		if err == nil || !c.Bool("stay") || codeOf(err, exitRuntimeError) != exitRejected {
			return err
		}
		finish(err)
		_, _ = fmt.Fprintln(queued(os.Stderr),
			"espresso: a restart will not fix this error; waiting for SIGTERM because of --stay")
		<-c.Context.Done()
		return cli.Exit("", exitRejected)
	}
}
