package daemon

import (
	"os"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"
)

// LogFormatVariable is the environment variable that selects human-readable logs if its value is "text".
const LogFormatVariable = "ESPRESSO_LOG_FORMAT"

// textLogs is set by UseTextLogs.
var textLogs atomic.Bool

// UseTextLogs has the effect of LogFormatVariable on the loggers that this process creates from now on.
func UseTextLogs() { textLogs.Store(true) }

// NewLogger returns a logger that writes JSON lines, or human-readable lines if out is a terminal or text was
// requested. It logs at the given level until CycleLogLevel overrides that. An invalid level means info. It
// never waits for a blocked output (see Output).
func NewLogger(out *os.File, level string) zerolog.Logger {
	parsed, err := zerolog.ParseLevel(level)
	if err != nil {
		parsed = zerolog.InfoLevel
	}
	log := zerolog.New(Output(out))
	info, err := out.Stat()
	terminal := err == nil && info.Mode()&os.ModeCharDevice != 0
	if terminal || textLogs.Load() || os.Getenv(LogFormatVariable) == "text" {
		log = zerolog.New(zerolog.ConsoleWriter{Out: Output(out), TimeFormat: time.TimeOnly, NoColor: !terminal})
	}
	return log.Level(zerolog.TraceLevel).Sample(levelFilter(parsed)).With().Timestamp().Logger()
}

// levelOverrides are the levels that CycleLogLevel steps through. The first one leaves the configured level in effect.
var levelOverrides = []zerolog.Level{zerolog.Disabled, zerolog.DebugLevel, zerolog.TraceLevel}

// overrideIndex is the current index in levelOverrides. It applies to every logger of the process.
var overrideIndex atomic.Int32

// levelFilter passes a log line if it reaches the configured level or the current override. It is a sampler because
// zerolog calls those before it builds a line, which makes filtered lines almost free.
type levelFilter zerolog.Level

// Sample implements zerolog.Sampler.
func (f levelFilter) Sample(l zerolog.Level) bool {
	return l >= min(zerolog.Level(f), levelOverrides[overrideIndex.Load()])
}

// CycleLogLevel switches every logger of the process to debug, then to trace, and then back to its configured level. It
// returns a description of the new level.
func CycleLogLevel() string {
	next := (overrideIndex.Load() + 1) % int32(len(levelOverrides))
	overrideIndex.Store(next)
	if next == 0 {
		return "as configured"
	}
	return levelOverrides[next].String()
}
