//go:build unix

package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/internal/app/daemon"
)

// handleHangup keeps SIGHUP from killing the process without a log message. In a terminal, the signal means that the
// terminal was closed, so handleHangup calls stop. A service gets it from tools that expect a reload, and continues.
func handleHangup(ctx context.Context, stop func()) {
	if signal.Ignored(syscall.SIGHUP) { // The process was started with nohup.
		return
	}
	terminal, err := os.Open("/dev/tty") // This fails if the process has no controlling terminal.
	interactive := err == nil && terminal.Close() == nil
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP) // never stopped, so that a second SIGHUP cannot interrupt the shutdown
	go respondToHangups(ctx, hangups, interactive, stop, daemon.NewLogger(os.Stderr, "info"))
}

func respondToHangups(ctx context.Context, hangups <-chan os.Signal, interactive bool, stop func(),
	log zerolog.Logger) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-hangups:
			if interactive {
				log.Warn().Msg("received SIGHUP in a terminal; shutting down")
				stop()
				return
			}
			log.Warn().Msg("ignoring SIGHUP; restart the service to apply configuration changes")
		}
	}
}
