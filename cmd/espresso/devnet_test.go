package main

import (
	"testing"
)

func TestDevnetRejectsInvalidFlags(t *testing.T) {
	for _, args := range []string{
		"--operators 0", "--double-sign --operators 3", "--bribed-leaders --processes", "--load -1",
		"--view-timeout 1ms", "--config absent.yaml", "--no-such-flag",
		"--sample-sets --upgrade-from old", "--sample-sets --churn --amsterdam",
	} {
		if out, code := runLine(t, "devnet "+args); code != exitRejected {
			t.Errorf("devnet %s: exit code %d: %s", args, code, out)
		}
	}
}
