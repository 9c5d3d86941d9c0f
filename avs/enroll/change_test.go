package enroll_test

import (
	"testing"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// If a registered operator runs the registration again, only the values that it configures may change.
func TestRunChangesOnlyConfiguredValues(t *testing.T) {
	testsize.Slow(t)
	w := newTestChain(t)
	w.mint(t, 1, stake)
	cfg := w.config(t, 1)
	cfg.Magnitude, cfg.MetadataURI = enroll.FullMagnitude/10*9, "https://operator.example/a.json"
	if done := kinds(w.run(t, cfg)); done != allSteps {
		t.Fatalf("did %s", done)
	}
	cfg.Magnitude = 0
	for _, c := range []struct {
		want   string
		change func()
	}{
		{"", func() {}},
		{"update_socket", func() { cfg.Socket = "/ip4/127.0.0.1/tcp/9999" }},
		{"update_metadata", func() { cfg.MetadataURI = "https://operator.example/b.json" }},
		{"set_allocation_delay", func() { cfg.AllocationDelay, cfg.ChangeDelay = 9, true }},
		{"deallocate", func() { cfg.Magnitude = enroll.FullMagnitude / 2 }},
	} {
		c.change()
		if done := kinds(w.run(t, cfg)); done != c.want {
			t.Errorf("did %q, want %q", done, c.want)
		}
		if again := kinds(w.run(t, cfg)); again != "" {
			t.Errorf("after %q it did %q once more", c.want, again)
		}
	}
}
