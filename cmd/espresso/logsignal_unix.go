//go:build unix

package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/espresso-avs/espresso/internal/app/daemon"
)

// followLogSignal opens the log further with each SIGUSR1 until ctx ends. A signal reaches a program only from its own
// user and root; a route of the API would be open to whoever the reverse proxy lets in.
func followLogSignal(ctx context.Context) {
	asked := make(chan os.Signal, 1)
	signal.Notify(asked, syscall.SIGUSR1)
	go func() {
		defer signal.Stop(asked)
		log := daemon.NewLogger(os.Stderr, "info")
		for {
			select {
			case <-ctx.Done():
				return
			case <-asked:
				log.Info().Str("level", daemon.OpenLog()).Msg("log level changed by SIGUSR1")
			}
		}
	}()
}
