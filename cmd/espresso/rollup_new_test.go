package main

import (
	"strings"
	"testing"
)

func TestRollupNewReportsEveryInvalidFlag(t *testing.T) {
	const checksummed = "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266"
	mistyped := strings.Replace(checksummed, "2266", "2267", 1)
	err := newApp().RunContext(t.Context(), strings.Fields(
		"espresso rollup new --chain-id 9001 --deployment absent.json "+
			"--attester 0x12 --guardian "+mistyped+" --outage 300 --partner nine --fund "+checksummed+
			" --submitter "+checksummed+" --fee-recipient "+strings.ToLower(checksummed[2:])))
	if err == nil || codeOf(err, exitRuntimeError) != exitRejected {
		t.Fatalf("got %v", err)
	}
	for flag, invalid := range map[string]bool{"--attester": true, "--guardian": true, "--outage": true,
		"--partner": true, "--fund": true, "--submitter": false, "--fee-recipient": false} {
		if strings.Contains(err.Error(), flag) != invalid {
			t.Errorf("%s is invalid: %t, but the error is:\n%v", flag, invalid, err)
		}
	}
}
