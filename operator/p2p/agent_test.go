package p2p_test

import (
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/operator/p2p"
)

// Names are not authenticated, so they must not be able to distort or flood the web page.
func TestPeersReportSanitizedNames(t *testing.T) {
	names := map[string]string{
		"operator-1": "operator-1", "": "", " a\u202eb\x00\n ": "ab", strings.Repeat("é", 100): strings.Repeat("é", 32),
	}
	for said, heard := range names {
		w := newCluster(t, 2)
		a := w.start(t, 0, nil)
		b := w.start(t, 1, func(c *p2p.Config) { c.Name = said })
		introduce(t, a, b)
		eventually(t, "name "+heard, func() bool {
			p := a.Peers()
			return len(p) == 1 && p[0].Connected && p[0].Name == heard
		})
	}
}
