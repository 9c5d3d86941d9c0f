package daemon

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
)

func TestLoggerWritesTextToAFileOnlyOnRequest(t *testing.T) {
	logged := func() string {
		file, err := os.Create(t.TempDir() + "/log")
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		log := NewLogger(file, "info")
		log.Warn().Int("peers", 3).Msg("few peers")
		FlushOutput(t.Context())
		raw, _ := os.ReadFile(file.Name())
		return string(raw)
	}
	t.Setenv(LogFormatVariable, "")
	if line := logged(); !json.Valid([]byte(line)) {
		t.Errorf("the default is not JSON: %q", line)
	}
	t.Setenv(LogFormatVariable, "text")
	if line := logged(); !strings.HasSuffix(line, " WRN few peers peers=3\n") {
		t.Errorf("not plain text: %q", line)
	}
}
