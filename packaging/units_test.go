package packaging_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func readText(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// A systemd unit must load every key file that its configuration mentions, but must not require any. Each file either
// has an alternative, or the service itself reports that it is missing. A unit condition would be worse, because
// systemd silently skips a unit whose condition fails.
func TestUnitsOfferEveryKeyFileWithoutRequiringIt(t *testing.T) {
	keyFile := regexp.MustCompile(`: (?:keys|certs)/(\S+)`)
	for _, program := range []string{"operator", "signer", "aggregator", "slasher", "cocoa", "builder", "rollup",
		"node", "preconfer", "altda"} {
		unit := readText(t, "debian/units/espresso-"+program+".service")
		if strings.Contains(unit, "\nCondition") {
			t.Errorf("%s has a condition", program)
		}
		for _, match := range keyFile.FindAllStringSubmatch(readText(t, "../config-files/"+program+".yaml"), -1) {
			name := match[1]
			if program == "operator" && (name == "operator.json" || name == "operator.password") {
				if strings.Contains(unit, name) {
					t.Errorf("the node receives %s, which controls the stake and is only for commands", name)
				}
				continue
			}
			if !strings.Contains(unit, "\nLoadCredential="+name+":/etc/espresso/keys/"+name+"\n") ||
				!strings.Contains(unit, "\nSetCredential="+name+":") {
				t.Errorf("%s does not load %s as an optional credential", program, name)
			}
		}
	}
}

func TestExampleConfigurationsUseDifferentPorts(t *testing.T) {
	files, err := filepath.Glob("../config-files/*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	listen, users := regexp.MustCompile(`(?m)^ *\w*listen: \S*:(\d+)`), map[string]string{}
	for _, file := range files {
		for _, match := range listen.FindAllStringSubmatch(readText(t, file), -1) {
			if other, taken := users[match[1]]; taken {
				t.Errorf("%s and %s both listen on port %s", other, file, match[1])
			}
			users[match[1]] = file
		}
	}
	if len(users) < 6 {
		t.Errorf("found only %v", users)
	}
}
