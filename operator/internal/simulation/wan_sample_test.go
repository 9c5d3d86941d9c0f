package simulation

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

// newOperatorConfig returns the settings of an operator that starts from config-files/operator.yaml. A test in package
// operator compares them with that file.
func newOperatorConfig() operator.Config {
	return operatortest.WithSampleSettings(operator.DefaultConfig())
}

func TestHarnessesUseTheSampleConfiguration(t *testing.T) {
	t.Setenv(operatortest.DirVariable, t.TempDir())
	for _, key := range operatortest.DifferingKeys(newWANHosts(t, "n=1,entry=1").config(0), newOperatorConfig()) {
		if !slices.Contains(operatortest.HarnessDifferences, key) {
			t.Errorf("the nodes differ from the sample in %s", key)
		}
	}
}

func TestHarnessesUseTheSampleDeployment(t *testing.T) {
	t.Setenv(operatortest.DirVariable, t.TempDir())
	w := newWANHosts(t, "n=1,entry=1")
	w.createGenesis()
	operatortest.CheckSampleDeployment(t, "../../..", w.start.Protocol, w.start.Params, w.start.Tables)
}
