package doctor

import (
	"math"
	"testing"
	"testing/fstest"
)

func TestCgroupMemoryFindsTheLowestLimit(t *testing.T) {
	const unit = "0::/system.slice/espresso.service\n"
	for name, c := range map[string]struct {
		groups string
		limits map[string]string
		want   uint64
	}{
		"no limit":  {unit, map[string]string{"system.slice/memory.max": "max"}, math.MaxUint64},
		"container": {"0::/\n", map[string]string{"memory.max": "500"}, 500},
		"unit": {unit, map[string]string{"system.slice/espresso.service/memory.max": "300",
			"system.slice/memory.max": "400", "user.slice/memory.max": "1"}, 300},
		"slice": {unit, map[string]string{"system.slice/espresso.service/memory.max": "max",
			"system.slice/memory.max": "400"}, 400},
		"version 1": {"3:cpu:/b\n4:memory:/a\n", map[string]string{"memory/a/memory.limit_in_bytes": "200"}, 200},
	} {
		root := fstest.MapFS{"proc/self/cgroup": {Data: []byte(c.groups)}}
		for file, limit := range c.limits {
			root["sys/fs/cgroup/"+file] = &fstest.MapFile{Data: []byte(limit + "\n")}
		}
		if got := cgroupMemory(root); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
