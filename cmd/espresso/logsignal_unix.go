//go:build unix

package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/espresso-avs/espresso/internal/app/daemon"
)

// followLogSignal cycles the log level on each SIGUSR1 until ctx ends. It uses a signal because only the same user and
// root can send one, while an API route would be open to every client of the reverse proxy.
func followLogSignal(ctx context.Context) {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGUSR1)
	go func() {
		defer signal.Stop(signals)
		log := daemon.NewLogger(os.Stderr, "info")
		for {
			select {
			case <-ctx.Done():
				return
			case <-signals:
				log.Info().Str("level", daemon.CycleLogLevel()).Msg("log level changed by SIGUSR1")
			}
		}
	}()
}
