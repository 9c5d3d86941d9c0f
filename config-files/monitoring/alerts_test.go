package monitoring_test

import (
	"fmt"
	"os"
	"os/exec"
	"testing"

	"gopkg.in/yaml.v3"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

var suites = []string{"alerts_test.yml", "alerts_long_test.yml"}

func readYAML(t *testing.T, path string, into any) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err == nil {
		err = yaml.Unmarshal(text, into)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestEveryAlertIsTestedFiringAndNotFiring(t *testing.T) {
	var rules struct {
		Groups []struct{ Rules []struct{ Alert string } }
	}
	var suite struct {
		Tests []struct {
			Checks []struct {
				Expr    string
				Samples []any `yaml:"exp_samples"`
			} `yaml:"promql_expr_test"`
		}
	}
	readYAML(t, "alerts.yml", &rules)
	firing, quiet := map[string]bool{}, map[string]bool{}
	for _, file := range suites {
		readYAML(t, file, &suite)
		for _, test := range suite.Tests {
			for _, check := range test.Checks {
				if len(check.Samples) > 0 {
					firing[check.Expr] = true
				} else {
					quiet[check.Expr] = true
				}
			}
		}
	}
	alerts := 0
	for _, group := range rules.Groups {
		for _, rule := range group.Rules {
			alerts++
			expr := fmt.Sprintf(`count(ALERTS{alertname=%q, alertstate="firing"})`, rule.Alert)
			if !firing[expr] || !quiet[expr] {
				t.Errorf("alerts_test.yml must check %s once with a sample and once without", expr)
			}
		}
	}
	if alerts == 0 || alerts != len(firing) {
		t.Errorf("there are %d alerts, and tests for %d", alerts, len(firing))
	}
}

func TestPromtoolAcceptsTheConfigurationAndTheAlerts(t *testing.T) {
	testsize.Tool(t, "promtool")
	for _, args := range [][]string{
		{"check", "config", "prometheus.yml"}, append([]string{"test", "rules"}, suites...),
	} {
		if out, err := exec.CommandContext(t.Context(), "promtool", args...).CombinedOutput(); err != nil {
			t.Errorf("promtool %v: %v\n%s", args, err, out)
		}
	}
}
