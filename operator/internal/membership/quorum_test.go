package membership

import (
	"strings"
	"testing"

	"github.com/rs/zerolog"
)

func TestQuorumLogReportsEachLastingChangeOnce(t *testing.T) {
	for polls, want := range map[string]string{
		"--------++++++++":          "", // The node is starting.
		"+---+---+---+":             "",
		"+------------":             "warn",
		"+----+++-+++-----":         "warn",
		"+----++++++++":             "warn info",
		"--+----++++----++++++-+++": "warn info warn info",
	} {
		var levels []string
		q := quorumLog{log: zerolog.New(new(strings.Builder)).Hook(zerolog.HookFunc(
			func(_ *zerolog.Event, level zerolog.Level, _ string) { levels = append(levels, level.String()) }))}
		for _, poll := range polls {
			q.note(poll == '+')
		}
		if got := strings.Join(levels, " "); got != want {
			t.Errorf("%s: logged %q, want %q", polls, got, want)
		}
	}
}
