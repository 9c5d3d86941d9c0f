//go:build unix

package launchtest

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// stepLimit only ends a step that hangs. The slowest step takes about a minute on an idle machine.
const stepLimit = 10 * time.Minute

// stopLimit is how long the programs may take to stop before they are killed.
const stopLimit = 15 * time.Second

// shell is one bash session, like the terminal of a reader who follows the guide.
type shell struct {
	dir     string
	scratch string
	input   io.Writer
	codes   chan string // the exit code of each block of commands
	failure string      // a summary of the failed step, which is printed after the logs
}

func startShell(t *testing.T, dir string, env []string) *shell {
	t.Helper()
	bash := exec.CommandContext(t.Context(), "bash")
	bash.Dir, bash.Env = dir, append(os.Environ(), env...)
	// The programs that the guide starts in the background join this process group, and end with it.
	bash.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	input, err := bash.StdinPipe()
	must(t, err)
	output, err := bash.StdoutPipe()
	must(t, err)
	s := &shell{dir: dir, scratch: t.TempDir(), input: input, codes: make(chan string, 1)}
	must(t, bash.Start())
	t.Cleanup(func() {
		if s.failure != "" {
			t.Log(s.failure)
		}
		// A devnet needs SIGTERM and a moment to stop its services, which have their own process groups.
		_ = syscall.Kill(-bash.Process.Pid, syscall.SIGTERM)
		_ = bash.Wait() // it was killed
		for end := time.Now().Add(stopLimit); syscall.Kill(-bash.Process.Pid, 0) == nil && time.Now().Before(end); {
			time.Sleep(100 * time.Millisecond)
		}
		_ = syscall.Kill(-bash.Process.Pid, syscall.SIGKILL)
	})
	go func() {
		defer close(s.codes)
		for lines := bufio.NewScanner(output); lines.Scan(); {
			s.codes <- lines.Text()
		}
	}()
	// A watchdog ends the process group if the test process is killed.
	_, err = io.WriteString(input, `set -o pipefail
		(while kill -0 $PPID; do sleep 1; done; trap '' TERM; kill 0; sleep 15; kill -KILL 0) \
			>/dev/null 2>&1 & disown
	`)
	must(t, err)
	return s
}

// run executes commands and returns their output. Unless wantFailure is set, the first command that fails ends the
// session. If it is set, the last command must exit with code 1.
func (s *shell) run(t *testing.T, commands string, wantFailure bool) (string, error) {
	t.Helper()
	script, log := filepath.Join(s.scratch, "step.sh"), filepath.Join(s.scratch, "step.log")
	must(t, os.WriteFile(script, []byte(commands), 0o600))
	mode, want := "-e", "0"
	if wantFailure {
		mode, want = "+e", "1"
	}
	_, err := fmt.Fprintf(s.input, "set %s; source %q >%q 2>&1 </dev/null; echo $?\n", mode, script, log)
	must(t, err)
	select {
	case code, alive := <-s.codes:
		if !alive || code != want {
			err = fmt.Errorf("the commands did not exit with code %s", want)
		}
	case <-time.After(stepLimit):
		err = fmt.Errorf("the commands did not finish within %v", stepLimit)
	}
	output, readErr := os.ReadFile(log)
	must(t, readErr)
	return strings.TrimSpace(string(output)), err
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
