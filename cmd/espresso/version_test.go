package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/internal/build"
)

func TestVersionIsTheSameInEveryOutput(t *testing.T) {
	want := build.This().Version
	var answer build.Info
	if out, code := runLine(t, "version --json"); code != 0 || json.Unmarshal([]byte(out), &answer) != nil ||
		answer.Version != want || len(answer.Protocols) == 0 {
		t.Errorf("version --json: exit code %d, %s", code, out)
	}
	for _, line := range []string{"version", "--version"} {
		if out, code := runLine(t, line); code != 0 || !strings.Contains(out, want) {
			t.Errorf("%s: exit code %d, %s", line, code, out)
		}
	}
}

// A container's supervisor relies on the exit code of `espresso health`.
func TestHealthExitCodeReflectsTheResponse(t *testing.T) {
	status := http.StatusOK
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		_, _ = w.Write([]byte(`{"status":"because"}`))
	}))
	defer server.Close()
	ask := "health --url " + server.URL
	if out, code := runLine(t, ask); code != 0 || !strings.Contains(out, "because") {
		t.Errorf("well: exit code %d, %s", code, out)
	}
	status = http.StatusServiceUnavailable
	if _, code := runLine(t, ask); code != exitRejected {
		t.Errorf("not well: exit code %d", code)
	}
	server.Close()
	if _, code := runLine(t, ask); code != exitRuntimeError {
		t.Errorf("away: exit code %d", code)
	}
}
