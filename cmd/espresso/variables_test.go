package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// runWithVariables runs a command as a process in dir. The variables are given without ESPRESSO_.
func runWithVariables(t *testing.T, dir, line string, variables ...string) string {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), self, strings.Fields(line)...)
	cmd.Dir, cmd.Env = dir, os.Environ()
	for _, v := range variables {
		cmd.Env = append(cmd.Env, "ESPRESSO_"+v)
	}
	out, _ := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != exitRejected {
		t.Errorf("%s: exit code %d: %s", line, cmd.ProcessState.ExitCode(), out)
	}
	return string(out)
}

func TestEveryServiceReadsItsVariablesWithoutAFile(t *testing.T) {
	t.Parallel()
	for _, line := range []string{
		"operator run", "signer run", "node", "aggregator run", "slasher run", "cocoa", "builder run", "preconfer run",
		"rollup run", "altda",
	} {
		name := strings.ToUpper(strings.Fields(line)[0])
		out := runWithVariables(t, t.TempDir(), line, name+"_LOG_LEVL=debug")
		if !strings.Contains(out, "did you mean ESPRESSO_"+name+"_LOG_LEVEL?") {
			t.Errorf("%s: %s", line, out)
		}
	}
}

func TestOperatorCommandsSeeTheVariablesOfTheNode(t *testing.T) {
	t.Parallel()
	withFile := t.TempDir()
	if err := os.WriteFile(filepath.Join(withFile, "operator.yaml"), []byte("deployment: a\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{t.TempDir(), withFile} {
		for _, line := range []string{"operator run", "operator doctor", "operator status"} {
			out := runWithVariables(t, dir, line, "OPERATOR_DEPLOYMENT=from-variable.json", "OPERATOR_KEY_KEYSTORE=k",
				"OPERATOR_L1_RPC=http://127.0.0.1:1", "OPERATOR_KEY_PASSWORD_FILE=p", "OPERATOR_API_LISTEN=127.0.0.1:0",
				"OPERATOR_ACCOUNT_ADDRESS=0x"+strings.Repeat("1", 40))
			if !strings.Contains(out, "from-variable.json") {
				t.Errorf("%s: %s", line, out)
			}
		}
	}
}
