package packaging_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// checkout is a repository with the real Makefile and scripts, and its own table of scenarios.
type checkout struct {
	t   *testing.T
	dir string
}

// newCheckout returns a checkout with the given table. In a command, TRACE records that the step has run.
func newCheckout(t *testing.T, table string) checkout {
	t.Parallel()
	if exec.CommandContext(t.Context(), "bash", "-c", "hash make git && ((BASH_VERSINFO >= 5))").Run() != nil {
		testsize.Missing(t, "the runner needs make, git and bash 5")
	}
	c := checkout{t, t.TempDir()}
	makefile, err := os.ReadFile("../Makefile")
	if err := errors.Join(err, os.CopyFS(filepath.Join(c.dir, ".ci"), os.DirFS("../.ci"))); err != nil {
		t.Fatal(err)
	}
	c.write("Makefile", string(makefile))
	c.write(".ci/scenarios", strings.ReplaceAll(table, "TRACE", "echo $@ >>bin/trace"))
	c.run("git init -q && mkdir bin && echo /bin/ >.gitignore && touch CHANGELOG.md", 0, "")
	return c
}

func (c checkout) write(name, text string) {
	if err := os.WriteFile(filepath.Join(c.dir, name), []byte(text), 0o600); err != nil {
		c.t.Fatal(err)
	}
}

// run checks a command's exit code, the steps that it runs, and that its output matches the patterns.
func (c checkout) run(command string, code int, steps string, patterns ...string) {
	c.t.Helper()
	trace := filepath.Join(c.dir, "bin/trace")
	defer os.Remove(trace)
	cmd := exec.CommandContext(c.t.Context(), "bash", "-c", `unset "${!GIT_@}" MAKEFLAGS TRIALS FOR EXTENDED; `+command)
	cmd.Dir = c.dir
	out, _ := cmd.CombinedOutput() // The exit code is checked below.
	ran, _ := os.ReadFile(trace)   // The file is missing if no step has run.
	if got := cmd.ProcessState.ExitCode(); got != code || strings.Join(strings.Fields(string(ran)), " ") != steps {
		c.t.Fatalf("%s ran %q and exited with %d, want %q and %d:\n%s", command, ran, got, steps, code, out)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).Match(out) {
			c.t.Errorf("%s does not print %q:\n%s", command, pattern, out)
		}
	}
}

func TestRunnerAndMakeSelectStepsFromTheTable(t *testing.T) {
	c := newCheckout(t, `
prepare | setup | shared | | | set up | TRACE
both | regular full | shared | jq | | the first | TRACE
part/2 | full | shared | @both | | a long one | TRACE; echo "is" $(PART)
long | extended | alone | curl | both | the last | TRACE; echo "for" $(FOR)
`)
	c.run(".ci/run", 0, "prepare both")
	c.run(".ci/run --full", 0, "prepare both part-1 part-2", "is 1/2", "is 2/2")
	c.run(".ci/run --full 'p*'", 0, "prepare part-1 part-2")
	c.run(".ci/run part-2", 0, "prepare part-2")
	c.run(".ci/run both unknown", 2, "", "no step matches 'unknown'")
	c.run(".ci/run ''", 2, "")
	c.run(".ci/run --ful", 2, "", "usage")
	c.run("make long FOR=1h", 0, "both long", "for 1h")
	c.run("make extended-test", 0, "prepare both long", "for 10m")
	c.run("make", 0, "", `both +the first \(needs jq\)`)
	c.run(".ci/table names full; .ci/table tools", 0, "", "^both\npart-1\npart-2\njq\ncurl\n$")
}

func TestRunnerReportsAllFailuresAndRepeatsOnlyThose(t *testing.T) {
	c := newCheckout(t, `
first | full | shared | | | | TRACE; test -e bin/fixed | cat
background | full | spare | | | | TRACE; test -e bin/fixed
last | full | alone | | | | TRACE $(TRIALS:%=)
`)
	c.run(".ci/run --full --list", 0, "", "first +new")
	c.run(".ci/run --full", 1, "first background last", "2 of 3 steps failed.* .ci/run first background\n$")
	c.run(".ci/run --full --list", 0, "", "background +failed", "last +passed")
	c.run("touch bin/fixed; .ci/run --full --resume", 0, "first background")
	c.run("git add --all; .ci/run --full --resume", 0, "", "already passed")
	c.run("TRIALS=one .ci/run --full --list", 0, "", "last +outdated")
	c.run("rm bin/fixed; .ci/run first", 1, "first")
	c.run(".ci/run --full --resume", 1, "first")
	c.run("echo change >CHANGELOG.md; .ci/run --resume last", 0, "last")
	c.run("touch untracked; .ci/run --resume last", 0, "last")
}

func TestRunnerDoesNotTrustAPassIfFilesChangedDuringTheStep(t *testing.T) {
	c := newCheckout(t, "edit | regular | shared | | | | touch new")
	c.run(".ci/run && rm new && .ci/run --list", 0, "", "edit +outdated")
}

func TestRunnerStopsAfterAFailedSetup(t *testing.T) {
	c := newCheckout(t, "prepare | setup | beside | | | | false\nstep | regular | shared | | | | TRACE")
	c.run(".ci/run", 1, "", "setup failed in prepare")
}

func TestRunnerReportsNoSuccessForAStepThatItOmits(t *testing.T) {
	for name, want := range map[string]struct {
		command string
		code    int
		steps   string
	}{
		"two tiers":     {".ci/run --full --extended", 2, ""},
		"a setup step":  {".ci/run --resume prepare", 0, "prepare"},
		"flags of make": {"GNUMAKEFLAGS=-n .ci/run --full", 1, "prepare bad"},
	} {
		t.Run(name, func(t *testing.T) {
			newCheckout(t, `
prepare | setup | shared | | | | TRACE
bad | full | shared | | | | TRACE; false
good | extended | shared | | | | TRACE
`).run(want.command, want.code, want.steps)
		})
	}
}

// The extended tier shortens FOR, which a pass depends on.
func TestRunnerPrintsACommandThatRepeatsAnExtendedStep(t *testing.T) {
	c := newCheckout(t, "long | extended | alone | | | | TRACE; test -e bin/fixed && echo for $(FOR)")
	c.run(".ci/run --extended >bin/out", 1, "long")
	c.run("touch bin/fixed; $(sed -n 's/.*To repeat them, run: //p' bin/out)", 0, "long", "for 10m")
	c.run(".ci/run --extended --resume", 0, "", "already passed")
}

// The first two steps wait for later ones, so they only end if they run in the background.
func TestRunnerSharesTheMachineAsTheTableStates(t *testing.T) {
	c := newCheckout(t, `
spare | regular | spare | | | | cat bin/b; sleep 0.3; TRACE
queued | regular | spare | | | | TRACE
beside | regular | beside | | | | cat bin/a; sleep 0.3; TRACE
one | regular | shared | | | | TRACE; echo >bin/a
two | regular | shared | | | | TRACE; echo >bin/b
alone | regular | alone | | | | TRACE
`)
	c.run("mkfifo bin/a bin/b; CI_SPARE_STEPS=1 .ci/run", 0, "one beside two spare queued alone")
}

// The step holds a pipe open, so cat only ends once the step has ended.
func TestRunnerEndsItsStepsWhenItIsTerminated(t *testing.T) {
	c := newCheckout(t, "slow | regular | shared | | | | { sleep 100; TRACE; } >bin/pipe")
	c.run("mkfifo bin/pipe; .ci/run & { kill $!; cat; } <bin/pipe; wait; .ci/run --list", 0, "", "slow +failed")
}

func TestTableRejectsInvalidRows(t *testing.T) {
	c := newCheckout(t, "")
	for row, message := range map[string]string{
		"b | full | alone | true":         "seven columns",
		"a | full | alone | | | | true":   "used twice",
		"b/0 | full | alone | | | | true": "invalid name",
		"b | ful | alone | | | | true":    "unknown tier",
		"b | full | yes | | | | true":     "unknown use",
		"b | full | alone | | | |":        "no command",
	} {
		c.write(".ci/scenarios", "a | regular | alone | | | | true\n"+row)
		c.run(".ci/run", 2, "", "scenarios:2: .*"+message)
		c.run("make a", 2, "", message)
	}
}

func TestPartsOfAPackageRunEachTestOnce(t *testing.T) {
	c := newCheckout(t, "")
	source := "package p\nimport \"testing\"\n"
	for _, name := range []string{"A", "AB", "C", "Large", "D"} {
		source += "func Test" + name + "(t *testing.T) {}\n"
	}
	c.write("go.mod", "module p")
	c.write("p_test.go", source)
	const passed = " -v . | sed -n 's/^--- PASS: Test\\([A-Za-z]*\\).*/\\1/p' >bin/trace"
	c.run("SKIP= .ci/test-part 1/2"+passed, 0, "A C D")
	c.run("SKIP=Large .ci/test-part 2/2"+passed, 0, "AB")
}

// A target that is missing from the table would never run in a workflow.
func TestTableHasEveryTestTargetOfTheMakefile(t *testing.T) {
	names := append(strings.Fields(tool(t, "..", "sh", ".ci/table", "names")), "extended-test")
	makefile, err := os.ReadFile("../Makefile")
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range regexp.MustCompile(`(?m)^([\w-]+-test):`).FindAllStringSubmatch(string(makefile), -1) {
		if !slices.Contains(names, m[1]) {
			t.Errorf("%s has no row in .ci/scenarios", m[1])
		}
	}
}
