package newrollup

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"
)

func TestNewPlanRequiresAnExplicitGuardianOnMainnet(t *testing.T) {
	p, n := validParams(), mainnetTiming()
	p.DefaultGuardian = true
	if _, err := NewPlan(p, n); err == nil || !strings.Contains(err.Error(), "--guardian is required on mainnet") {
		t.Errorf("on mainnet: %v", err)
	}
	n.L1Chain = 11155111
	plan, err := NewPlan(p, n)
	must(t, err)
	if !strings.Contains(plan.Explain(), "Warning: The guardian is the deploying account") {
		t.Errorf("there is no warning in:\n%s", plan.Explain())
	}
}

// A resumed run skips Output.Check, and another run may have created a rollup in the same directory since.
func TestOutputDoesNotOverwriteAnotherRollup(t *testing.T) {
	plan, err := NewPlan(validParams(), mainnetTiming())
	must(t, err)
	out := Output{Dir: t.TempDir(), Listen: "127.0.0.1:8645"}
	write := func(contract common.Address) (genesis string, err error) {
		built, err := plan.buildGenesis([]common.Address{contract})
		must(t, err)
		err = out.Write([]Created{{Chain: plan.Chains[0], Contract: contract, Genesis: built[0]}})
		raw, readErr := os.ReadFile(filepath.Join(out.Dir, "genesis.json"))
		must(t, readErr)
		return string(raw), err
	}
	first, err := write(common.Address{0xa})
	must(t, err)
	if got, err := write(common.Address{0xa}); err != nil || got != first {
		t.Errorf("the same rollup again: %v", err)
	}
	if got, err := write(common.Address{0xb}); err == nil || got != first {
		t.Errorf("another rollup: error %v, overwritten: %t", err, got != first)
	}
}
