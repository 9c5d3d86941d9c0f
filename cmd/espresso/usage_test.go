package main

import (
	"errors"
	"fmt"
	"strings"
	"syscall"
	"testing"
)

// runLine runs a command line in this process.
func runLine(t *testing.T, line string) (out string, code int) {
	t.Helper()
	return runWords(t, strings.Fields(line)...)
}

func runWords(t *testing.T, words ...string) (out string, code int) {
	t.Helper()
	app := newApp()
	var text strings.Builder
	app.Writer, app.ErrWriter = &text, &text
	err := app.RunContext(t.Context(), append([]string{"espresso"}, words...))
	return text.String(), finish(err)
}

// The library ignores flags after an argument, so a --broadcast there would silently cause a dry run.
func TestCommandLineRejectsUnusedArguments(t *testing.T) {
	for _, line := range []string{"nosuch", "keys nosuch", "deploy", "deploy nosuch", "operator register",
		"operator run --config absent.yaml", "keys list keys", "client get height --json",
		"slasher submit case.hex --broadcast", "devnet --for 1s 5"} {
		if _, code := runLine(t, line); code != exitRejected {
			t.Errorf("espresso %s: exit code %d, want %d", line, code, exitRejected)
		}
	}
}

func TestAdviceNamesAFullDisk(t *testing.T) {
	full := fmt.Errorf("write record: %w", syscall.ENOSPC)
	if code := finish(full); code != exitRuntimeError || !strings.Contains(advice(full), "Free up space") ||
		advice(errors.New("other")) != "" {
		t.Fatalf("exit code %d, advice %q", code, advice(full))
	}
}

func TestAdviceSuggestsDevnetIfConnectionIsRefused(t *testing.T) {
	if away := clientExit(fmt.Errorf("ask: %w", syscall.ECONNREFUSED)); !strings.Contains(advice(away),
		"espresso devnet") {
		t.Fatalf("advice %q", advice(away))
	}
}
