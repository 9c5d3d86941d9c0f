package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/ethereum/go-ethereum/rpc"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/operator/doppelganger"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/remote"
)

// The same error must have the same exit code in every command, however it is wrapped.
func TestExitCodesDependOnlyOnTheError(t *testing.T) {
	taken, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	_, inUse := new(net.ListenConfig).Listen(t.Context(), "tcp", taken.Addr().String())
	for name, c := range map[string]struct {
		err  error
		want int
	}{
		"full disk":               {&os.PathError{Op: "write", Path: "x", Err: syscall.ENOSPC}, exitRuntimeError},
		"broken vault":            {vault.ErrBroken, exitRuntimeError},
		"port taken":              {inUse, exitRuntimeError},
		"Ethereum away":           {chain.ErrUnavailable, exitRuntimeError},
		"RPC away":                {syscall.ECONNREFUSED, exitRuntimeError},
		"signer unreachable":      {remote.ErrUnreachable, exitRuntimeError},
		"unknown host":            {&net.DNSError{}, exitRuntimeError},
		"connection closed":       {&url.Error{Err: io.EOF}, exitRuntimeError},
		"bad gateway":             {rpc.HTTPError{StatusCode: http.StatusBadGateway}, exitRuntimeError},
		"running service":         {daemon.RuntimeError{Err: io.EOF}, exitRuntimeError},
		"empty file":              {io.EOF, exitRejected},
		"interrupted":             {context.Canceled, exitRuntimeError},
		"another machine signs":   {&doppelganger.Sighting{}, exitRejected},
		"no such file":            {os.ErrNotExist, exitRejected},
		"a bad configuration":     {errors.New("every.blocks: 0 is too few"), exitRejected},
		"a missing flag":          {errors.New(`Required flag "rpc" not set`), exitRejected},
		"what a command says":     {cli.Exit("no", exitRejected), exitRejected},
		"the library's own codes": {cli.Exit("no help topic", 3), exitRejected},
	} {
		fault := fmt.Errorf("start: %w", c.err)
		if name == "a missing flag" {
			fault = c.err
		}
		daemons := map[string]cli.ActionFunc{
			"withExitCode": withExitCode(func(*cli.Context) error { return fault }),
			"operator":     func(*cli.Context) error { return daemon.InputError{Err: fault} },
		}
		for kind, action := range daemons {
			if got := finish(action(nil)); got != c.want {
				t.Errorf("%s, %s: exit code %d, want %d", name, kind, got, c.want)
			}
		}
	}
	if got := finish(errors.New("a fault of this program")); got != exitRuntimeError {
		t.Errorf("unknown fault: %d", got)
	}
}

// With --stay, a node waits instead of exiting with code 1, so that a supervisor that restarts every process does not
// get the chance to restart it.
func TestStayWaitsForASignalAfterARejection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		flags := flag.NewFlagSet("", flag.ContinueOnError)
		flags.Bool("stay", true, "")
		c := cli.NewContext(newApp(), flags, &cli.Context{Context: ctx})
		ended := make(chan int)
		go func() {
			ended <- finish(withStay(func(*cli.Context) error { return &doppelganger.Sighting{} })(c))
		}()
		synctest.Wait()
		select {
		case code := <-ended:
			t.Fatalf("ended with %d", code)
		default:
		}
		stop()
		if code := <-ended; code != exitRejected {
			t.Fatalf("exit code %d", code)
		}
		if err := withStay(func(*cli.Context) error { return vault.ErrBroken })(c); !errors.Is(err, vault.ErrBroken) {
			t.Fatalf("what a restart mends: %v", err)
		}
	})
}
