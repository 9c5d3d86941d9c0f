package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// A case that expects no completions means that the shell offers file names instead.
func TestCompleteOffersMatchingCommandsAndFlags(t *testing.T) {
	for line, want := range map[string]string{
		"op":                              "operator",
		"operator r":                      "register report rewards rotate-key run",
		"operator run --":                 "--config --help --stay",
		"operator run --config ":          "",
		"operator run --config a.yaml --": "--help --stay",
		"client get --url http://127.0.0.1:1 --u":    "--url", // This flag can be repeated.
		"client get --json --js":                     "",
		"slasher submit --broadcast ":                "",
		"completion ":                                "bash fish zsh",
		"nosuch --":                                  "--help --version",
		"operator --nosuch deregister --ecdsa-keyst": "--ecdsa-keystore",
	} {
		out, code := runWords(t, append([]string{"__complete"}, strings.Split(line, " ")...)...)
		got := strings.FieldsFunc(out, func(r rune) bool { return r == '\n' })
		for i := range got {
			got[i], _, _ = strings.Cut(got[i], "\t")
		}
		slices.Sort(got)
		if strings.Join(got, " ") != want || code != 0 {
			t.Errorf("%q: exit code %d, %q, want %q", line, code, got, want)
		}
	}
}

// The test runs the scripts in each shell that is installed.
func TestCompletionScriptsWorkInTheirShells(t *testing.T) {
	dir := t.TempDir()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	stub := "#!/bin/sh\n" + asEspresso + "=1 exec " + self + " \"$@\"\n"
	if err := os.WriteFile(filepath.Join(dir, "espresso"), []byte(stub), 0o700); err != nil {
		t.Fatal(err)
	}
	for shell, ask := range map[string]string{
		"bash": `source /dev/stdin; COMP_WORDS=(espresso operator ru) COMP_CWORD=2; _espresso espresso
			echo "${COMPREPLY[@]}"
COMP_WORDS=(espresso operator run --co) COMP_CWORD=3; _espresso espresso; echo "${COMPREPLY[@]}"`,
		"fish": `source -; complete -C "espresso operator ru"; complete -C "espresso operator run --co"`,
		"zsh": `autoload -U compinit; compinit -u -D; source /dev/stdin; _describe() { print -l -- $found }
words=(espresso operator ru) CURRENT=3; _espresso; words=(espresso operator run --co) CURRENT=4; _espresso`,
	} {
		t.Run(shell, func(t *testing.T) {
			testsize.Tool(t, shell)
			script, _ := runWords(t, "completion", shell)
			c := exec.CommandContext(t.Context(), shell, "-c", ask)
			c.Env = append(os.Environ(), "PATH="+dir+":"+os.Getenv("PATH"), "HOME="+dir)
			c.Stdin = strings.NewReader(script)
			out, err := c.CombinedOutput()
			if lines := strings.Split(string(out), "\n"); err != nil || len(lines) != 3 ||
				!strings.HasPrefix(lines[0], "run") || !strings.HasPrefix(lines[1], "--config") {
				t.Fatalf("%v, %q", err, out)
			}
		})
	}
}

func TestManPageHasEveryCommand(t *testing.T) {
	page, code := runLine(t, "__man")
	if code != 0 || !strings.HasPrefix(page, ".nh\n.TH espresso 1") {
		t.Fatalf("exit code %d: %.100q", code, page)
	}
	for _, part := range []string{"rotate-key", "--bls-keystore", "<chain>"} {
		if !strings.Contains(strings.ReplaceAll(page, `\-`, "-"), part) {
			t.Errorf("no %q", part)
		}
	}
}
