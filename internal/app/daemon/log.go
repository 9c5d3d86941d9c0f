package daemon

import (
	"os"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"
)

// NewLogger writes JSON lines, or readable ones to a terminal. Its level is the configured one until OpenLog changes
// it.
func NewLogger(out *os.File, level string) zerolog.Logger {
	parsed, err := zerolog.ParseLevel(level)
	if err != nil {
		parsed = zerolog.InfoLevel
	}
	log := zerolog.New(out)
	if info, err := out.Stat(); err == nil && info.Mode()&os.ModeCharDevice != 0 {
		log = zerolog.New(zerolog.ConsoleWriter{Out: out, TimeFormat: time.TimeOnly})
	}
	return log.Level(zerolog.TraceLevel).Sample(gate(parsed)).With().Timestamp().Logger()
}

// openings are the levels that OpenLog goes through. The first one adds nothing to what is configured.
var openings = []zerolog.Level{zerolog.Disabled, zerolog.DebugLevel, zerolog.TraceLevel}

// opened is the place in openings where every log of this process is.
var opened atomic.Int32

// gate lets a line pass from its own level on, or from the one that OpenLog chose. zerolog asks a sampler before it
// puts a line together, so what does not pass costs next to nothing.
type gate zerolog.Level

// Sample implements zerolog.Sampler.
func (g gate) Sample(l zerolog.Level) bool {
	return l >= min(zerolog.Level(g), openings[opened.Load()])
}

// OpenLog makes every log of this process say more: debug, then trace, then again what is configured. It returns what
// it chose.
func OpenLog() string {
	next := (opened.Load() + 1) % int32(len(openings))
	opened.Store(next)
	if next == 0 {
		return "as configured"
	}
	return openings[next].String()
}
