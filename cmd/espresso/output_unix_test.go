//go:build unix

package main

import (
	"context"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
)

func TestClientWatchPrintsEventsWhileStandardErrorIsBlocked(t *testing.T) {
	t.Parallel()
	w := newClientFixture(t)
	failing := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, _ *http.Request) {
		out.WriteHeader(http.StatusInternalServerError)
	}))
	defer failing.Close()
	reader, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	defer writer.Close()
	for n := 0; n == 0; { // A write that has begun fills the pipe before it checks its deadline again.
		writer.SetWriteDeadline(time.Now().Add(50 * time.Millisecond))
		n, _ = writer.Write(make([]byte, 4<<20))
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, os.Args[0], "client", "watch", "--url", failing.URL, "--url", w.url, "--from", "0",
		"--count", "3")
	cmd.Stderr = writer
	if out, err := cmd.Output(); err != nil || !strings.Contains(string(out), "height 2") {
		t.Errorf("the command ended with %v, and printed %q", err, out)
	}
}
