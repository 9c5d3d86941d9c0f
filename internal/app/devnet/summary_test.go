package devnet

import (
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
)

func TestSummaryRepeatsTheNextStepsOnlyInText(t *testing.T) {
	for asJSON, want := range map[bool]int{false: 2, true: 0} {
		var out strings.Builder
		first := new(Operator)
		first.cfg.API.Listen = "127.0.0.1:9000"
		d := &Network{cfg: Config{Operators: 1, JSON: asJSON}, operators: []*Operator{first},
			events: newEventWriter(&out, asJSON)}
		for n := range 11 {
			d.summary(new(snapshot), &snapshot{status: new(schema.Status)}, new(load), n)
		}
		for _, hint := range []string{"http://127.0.0.1:9000/\n", "client submit --url http://127.0.0.1:9000 "} {
			if got := strings.Count(out.String(), hint); got != want {
				t.Errorf("%q appears %d times, want %d:\n%s", hint, got, want, &out)
			}
		}
	}
}
