package main

import (
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/compat"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/internal/app/altda"
	"github.com/espresso-avs/espresso/internal/app/attendance"
	"github.com/espresso-avs/espresso/internal/app/buyer"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/app/deployconfig"
	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/internal/app/doctor"
	"github.com/espresso-avs/espresso/internal/app/fees"
	"github.com/espresso-avs/espresso/internal/app/offense"
	"github.com/espresso-avs/espresso/internal/app/preconfer"
	"github.com/espresso-avs/espresso/internal/app/watch"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/builders"
	"github.com/espresso-avs/espresso/operator/cocoa"
	"github.com/espresso-avs/espresso/rollup"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// Scripts written for an earlier release must keep working, so commands, flags and JSON output must not be removed.
func TestTheCommandsAreWhatWasOffered(t *testing.T) {
	app := newApp()
	now := slices.Concat(flagsOf("espresso", app.Flags), commandsOf("espresso", app.Commands), devnetEvents(t))
	for command, v := range map[string]any{
		"client table": schema.StakeTable{}, "client verify": verifiedNamespace{}, "client watch": verifiedNamespace{},
		"keys list": listedKey{}, "keys new": madeKey{}, "keys import": madeKey{},
		"keys protect import": importedState{}, "keys protect show": vaultState{},
		"market bid": callResult{}, "market show": fees.MarketStatus{},
		"operator register": operatorReport{}, "operator status": enroll.Status{}, "operator doctor": doctor.Report{},
		"operator report": attendance.Report{},
		"sim run":         simSummary{}, "sim replay": sim.Result{}, "sim story": sim.StoryLine{},
		"slasher list": cases.Case{}, "slasher verify": offense.Case{}, "slasher submit": offense.Case{},
		"slasher watch": watch.Accusation{},
	} {
		now = append(now, compat.Fields("espresso "+command+" prints", v, "json")...)
	}
	now = append(now, compat.Fields("espresso deploy prints deployment", deploy.Deployment{}, "json")...)
	now = append(now, compat.Fields("espresso deploy prints steps", deploy.Step{}, "json")...)
	compat.Check(t, compat.List{File: "commands.txt", Now: now})
}

// commandsOf returns an entry for every name and alias of each command, including its flags and subcommands.
func commandsOf(above string, commands []*cli.Command) (out []compat.Entry) {
	for _, c := range commands {
		for _, name := range c.Names() {
			path := above + " " + name
			if c.ArgsUsage == "" {
				out = append(out, compat.Entry{Name: path, Meaning: "command"})
			} else {
				out = append(out, compat.Entry{Name: path, Meaning: "command with arguments",
					Also: []string{"command"}})
			}
			out = append(out, flagsOf(path, c.Flags)...)
			out = append(out, commandsOf(path, c.Subcommands)...)
		}
	}
	return out
}

// flagsOf returns an entry for every name and alias of each flag, with its kind and default value.
func flagsOf(command string, flags []cli.Flag) (out []compat.Entry) {
	for _, f := range flags {
		kind := kindOfFlag(f)
		e := compat.Entry{Meaning: kind + ", needed"}
		if needed, ok := f.(cli.RequiredFlag); !ok || !needed.IsRequired() {
			e = compat.Entry{Meaning: fmt.Sprintf("%s, without it %s", kind, defaultOf(f)), Also: []string{e.Meaning}}
		}
		// A list accepts every command line that a single value with the same default accepted.
		if list, ok := f.(*cli.StringSliceFlag); ok && !list.Required && list.Value != nil {
			e.Also = append(e.Also, "string, without it "+list.GetValue())
		}
		for _, name := range f.Names() {
			e.Name = command + " " + dashes(name)
			out = append(out, e)
		}
	}
	return out
}

func dashes(name string) string {
	if len(name) == 1 {
		return "-" + name
	}
	return "--" + name
}

// kindOfFlag returns the type of a flag's value. Paths count as strings.
func kindOfFlag(f cli.Flag) string {
	kind := strings.ToLower(strings.TrimSuffix(reflect.TypeOf(f).Elem().Name(), "Flag"))
	switch kind {
	case "path":
		return "string"
	case "stringslice":
		return "strings"
	default:
		return kind
	}
}

func defaultOf(f cli.Flag) string {
	v := reflect.ValueOf(f).Elem().FieldByName("Value")
	switch {
	case v.Kind() == reflect.Pointer && v.IsNil():
		return "nothing"
	case v.Kind() == reflect.String:
		return fmt.Sprintf("%q", v.String())
	default:
		return fmt.Sprint(v.Interface())
	}
}

// Configuration files written for an earlier release must still load.
func TestTheConfigurationKeysAreWhatWasOffered(t *testing.T) {
	var now []compat.Entry
	files := configTypes()
	for file, v := range files {
		now = append(now, compat.Fields(file, v, filepath.Ext(file)[1:])...)
	}
	now = append(now, compat.Fields("genesis.json espresso", rollup.Terms{}, "json")...)
	compat.Check(t, compat.List{File: "config.txt", Now: now})

	files["deploy-private.yaml"] = deployconfig.Config{} // a second example file, with the same keys as deploy.yaml
	examples, err := filepath.Glob("../../config-files/*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for _, example := range examples {
		if files[filepath.Base(example)] == nil {
			t.Errorf("the keys of %s are not checked: add its type to this test", example)
		}
	}
}

// configTypes returns the type into which each configuration file is decoded.
func configTypes() map[string]any {
	return map[string]any{
		"aggregator.yaml":  aggregator.Config{},
		"altda.yaml":       altda.Config{},
		"builder.yaml":     builders.Config{},
		"cocoa.yaml":       cocoa.Config{},
		"deploy.yaml":      deployconfig.Config{},
		"deployment.json":  deploy.Deployment{},
		"devnet.yaml":      devnet.Config{},
		"node.yaml":        node.Config{},
		"operator.yaml":    operator.Config{},
		"preconfer.yaml":   preconfer.Config{},
		"reservation.yaml": buyer.Config{},
		"rollup.yaml":      rollup.Config{},
		"signer.yaml":      daemon.SignerConfig{},
		"slasher.yaml":     slasher.Config{},
	}
}
