package daemon

import (
	"context"
	"log"
	"log/slog"
	"os"

	"github.com/libp2p/go-libp2p/gologshim"
)

// QueueLibraryLogs makes the libraries that log by themselves write to standard error through Output. net/http, Pebble
// and log/slog use the standard logger, go-libp2p has its own, and go-ethereum discards its log.
func QueueLibraryLogs() {
	out := Output(os.Stderr)
	log.SetOutput(out)
	var lines slog.Handler = slog.NewTextHandler(out, nil)
	if os.Getenv("GOLOG_LOG_FORMAT") == "json" {
		lines = slog.NewJSONHandler(out, nil)
	}
	gologshim.SetDefaultHandler(libp2pHandler{lines, slog.LevelError})
}

// libp2pHandler applies the levels in GOLOG_LOG_LEVEL, which go-libp2p only does for its own handler.
type libp2pHandler struct {
	slog.Handler
	level slog.Level
}

// Enabled implements slog.Handler.
func (h libp2pHandler) Enabled(_ context.Context, level slog.Level) bool { return level >= h.level }

// WithAttrs implements slog.Handler. The attribute "logger" names the subsystem.
func (h libp2pHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	for _, a := range attrs {
		if a.Key == "logger" {
			h.level = gologshim.ConfigFromEnv().LevelForSystem(a.Value.String())
		}
	}
	return libp2pHandler{h.Handler.WithAttrs(attrs), h.level}
}
