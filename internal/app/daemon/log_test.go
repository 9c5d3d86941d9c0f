package daemon

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The level changes without a restart, and also applies to derived loggers.
func TestCycleLogLevelAppliesToRunningLoggers(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	log := NewLogger(file, "info").With().Str("node", "a").Logger()
	say := func(at string) {
		log.Trace().Msg(at + " trace")
		log.Debug().Msg(at + " debug")
		log.Info().Msg(at + " info")
	}
	say("configured")
	for range levelOverrides {
		say(CycleLogLevel())
	}
	FlushOutput(t.Context())
	text, err := os.ReadFile(file.Name())
	if err != nil {
		t.Fatal(err)
	}
	for line, want := range map[string]int{"configured trace": 0, "configured debug": 0, "configured info": 1,
		"debug trace": 0, "debug debug": 1, "trace trace": 1, "trace debug": 1,
		"as configured debug": 0, "as configured info": 1} {
		if got := strings.Count(string(text), `"`+line+`"`); got != want {
			t.Errorf("%q stands %d times in the log, want %d:\n%s", line, got, want, text)
		}
	}
}
