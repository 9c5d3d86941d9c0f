package compat_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi"

	"github.com/espresso-avs/espresso/compat"
)

// Programs that call the contracts or read their events must keep working.
func TestTheContractsAreWhatWasOffered(t *testing.T) {
	files, err := filepath.Glob("../contracts/artifacts/*.json")
	if err != nil {
		t.Fatal(err)
	}
	var now []compat.Entry
	for _, file := range files {
		var artifact struct {
			Contract string          `json:"contract"`
			ABI      json.RawMessage `json:"abi"`
		}
		raw, err := os.ReadFile(file)
		if err == nil {
			err = json.Unmarshal(raw, &artifact)
		}
		var parsed abi.ABI
		if err == nil {
			parsed, err = abi.JSON(strings.NewReader(string(artifact.ABI)))
		}
		if err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		if name := strings.TrimSuffix(filepath.Base(file), ".json"); !eigenLayer(name) {
			now = append(now, contract(name, &parsed)...)
		}
	}
	compat.Check(t, compat.List{File: "contracts.txt", Now: now})
}

// eigenLayer reports whether name is an EigenLayer interface such as IStrategy, which is not part of this project's
// API.
func eigenLayer(name string) bool { return name[0] == 'I' && name[1] >= 'A' && name[1] <= 'Z' }

func contract(name string, c *abi.ABI) (out []compat.Entry) {
	add := func(what, signature, meaning string) {
		out = append(out, compat.Entry{Name: name + " " + what + " " + signature, Meaning: meaning})
	}
	for _, m := range c.Methods {
		add("function", m.Sig, strings.TrimSpace(m.StateMutability+" "+arguments(m.Outputs)))
	}
	for _, e := range c.Events {
		add("event", e.Sig, "event "+arguments(e.Inputs))
	}
	for _, e := range c.Errors {
		add("error", e.Sig, "error "+arguments(e.Inputs))
	}
	return out
}

// arguments formats parameters with their names, because programs look up decoded values by name.
func arguments(all abi.Arguments) string {
	var out []string
	for _, a := range all {
		text := a.Type.String()
		if a.Indexed {
			text += " indexed"
		}
		out = append(out, strings.TrimSpace(text+" "+a.Name))
	}
	return "(" + strings.Join(out, ", ") + ")"
}
