package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/espresso-avs/espresso/internal/app/daemon"
)

// shutdownTimeout is how long a command may take to end after SIGINT or SIGTERM.
const shutdownTimeout = time.Minute

// queuesOutput is set by queueOutput.
var queuesOutput atomic.Bool

// queueOutput keeps a blocked standard error from stopping this process. Other commands than services wait for their
// output instead, because they must not lose it.
func queueOutput() {
	if !queuesOutput.Swap(true) {
		daemon.QueueLibraryLogs()
	}
}

// surviveClosedOutput makes a write to a closed pipe return an error, instead of ending the process.
func surviveClosedOutput() {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // Child processes would inherit signal.Ignore.
}

// queued returns the writer that replaces out in a service.
func queued(out io.Writer) io.Writer {
	if file, ok := out.(*os.File); ok && queuesOutput.Load() {
		return daemon.Output(file)
	}
	return out
}

// printError prints the error that ends a command. A service does not wait for a blocked standard error.
func printError(text string) {
	if line := "espresso: " + text + "\n"; queuesOutput.Load() {
		daemon.WriteLast(context.Background(), os.Stderr, line)
	} else {
		fmt.Fprint(os.Stderr, line)
	}
}

// limitShutdown exits if the process is still running shutdownTimeout after ctx has ended, whatever blocks it. All
// stored data survives that, as it survives a crash.
func limitShutdown(ctx context.Context) (cancel func() bool) {
	return context.AfterFunc(ctx, func() {
		<-time.After(shutdownTimeout)
		queueOutput()
		endProgram(errors.New("the shutdown did not finish within a minute; check the disk, and the reader of the " +
			"output"))
	})
}
