package main

import (
	"go/build"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/urfave/cli/v2"
)

func TestEveryEthereumFlagIsAListNamedL1RPC(t *testing.T) {
	walkCommands("", newApp().Commands, func(name string, c *cli.Command) {
		rpc, l1 := flagOf(c, "--rpc"), flagOf(c, "--l1-rpc")
		if rpc != nil && rpc != l1 && !strings.Contains(rpc.GetUsage(), "rollup node") {
			t.Errorf("%s does not accept --l1-rpc for --rpc", name)
		}
		if l1 != nil && !repeats(l1) {
			t.Errorf("%s takes only one --l1-rpc", name)
		}
	})
}

func TestL1RPCTriesEveryEndpoint(t *testing.T) {
	for _, command := range []string{"rollup attesters show --contract ", "fund status --fund "} {
		for _, form := range []string{" --l1-rpc URL/a --l1-rpc URL/b", " --l1-rpc URL/a,URL/b"} {
			var requested sync.Map
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				requested.Store(r.URL.Path, true)
				http.NotFound(w, r)
			}))
			_, code := runLine(t, command+stranger+strings.ReplaceAll(form, "URL", server.URL))
			server.Close()
			for _, path := range []string{"/a", "/b"} {
				if _, ok := requested.Load(path); !ok {
					t.Errorf("%s%s did not try %s, and exited with %d", command, form, path, code)
				}
			}
		}
	}
}

// Every flag of every command is given twice, and the commands' actions are replaced with one that does nothing.
func TestRepeatedFlagKeepsItsValuesOrWarns(t *testing.T) {
	walkCommands("", newApp().Commands, func(name string, c *cli.Command) {
		args, warnings := []string{"espresso", "command"}, new(strings.Builder)
		for _, f := range c.Flags {
			names, unit := f.Names(), ""
			if _, ok := f.(*durationFlag); ok {
				unit = "s"
			}
			args = append(args, "--"+names[len(names)-1]+"=0"+unit, "-"+names[len(names)-1]+"=1"+unit)
		}
		commands := []*cli.Command{{Name: "command", Flags: c.Flags,
			Action: warnOfIgnoredValues(func(*cli.Context) error { return nil })}}
		if err := (&cli.App{Commands: commands, ErrWriter: warnings}).Run(args); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		for _, f := range c.Flags {
			if warned := strings.Contains(warnings.String(), "--"+f.Names()[0]+" takes one"); warned == repeats(f) {
				t.Errorf("%s warned about --%s: %t", name, f.Names()[0], warned)
			}
		}
	})
}

func TestIgnoredFlagValuesAreReported(t *testing.T) {
	for line, want := range map[string]string{
		"deploy mint --amount 1 --amount 2":    "warning: --amount takes one value, so only the last one is used\n",
		"deploy --l1-rpc a mint --amount 1":    "warning: --rpc is ignored before \"mint\"; put it after the command\n",
		"deploy mint --amount 1 --amount 1":    "",
		"deploy mint --to --amount --amount 1": "",
	} {
		if got, _ := runLine(t, line); got != want {
			t.Errorf("%s printed %q, want %q", line, got, want)
		}
	}
}

// The logic that calls contracts belongs in packages that other code can use.
func TestCommandsDoNotImportContractBindings(t *testing.T) {
	p, err := build.ImportDir(".", 0)
	if err != nil {
		t.Fatal(err)
	}
	if at := p.ImportPos["github.com/espresso-avs/espresso/contracts/bindings"]; len(at) > 0 {
		t.Errorf("the bindings are imported at %v", at)
	}
}
