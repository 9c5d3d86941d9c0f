package operator

import "testing"

func TestNoVoteBroadcastLowersTheUpload(t *testing.T) {
	t.Parallel()
	perBlock := func(setting string) (kB float64) {
		runWAN(t, "n=10,entry=1,kB=1,tx=100,consensus.no_vote_broadcast="+setting, func(t *testing.T, w *wan) {
			w.play("for=2")
			r := w.play("for=3")
			if r.BlocksPerSecond < 3 {
				t.Errorf("%.1f blocks per second, want at least 3", r.BlocksPerSecond)
			}
			for _, node := range r.Nodes {
				kB += node.Upload / r.BlocksPerSecond
			}
		})
		return kB
	}
	all, leaders := perBlock("false"), perBlock("true")
	t.Logf("the nodes upload %.1f kB per block with broadcasts, and %.1f kB without", all, leaders)
	if leaders > 0.9*all {
		t.Error("the setting saves less than 10%")
	}
}
