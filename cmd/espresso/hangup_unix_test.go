//go:build unix

package main

import (
	"context"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/rs/zerolog"
)

func TestHangupIsLoggedAndOnlyStopsAnInteractiveProcess(t *testing.T) {
	for interactive, want := range map[bool]string{true: "shutting down", false: "ignoring SIGHUP"} {
		ctx, cancel := context.WithCancel(t.Context())
		hangups, log, stopped := make(chan os.Signal), new(strings.Builder), false
		go func() {
			hangups <- syscall.SIGHUP
			cancel()
		}()
		respondToHangups(ctx, hangups, interactive, func() { stopped = true }, zerolog.New(log))
		if stopped != interactive || !strings.Contains(log.String(), want) {
			t.Errorf("interactive %v: stopped %v, log %s", interactive, stopped, log)
		}
	}
}
