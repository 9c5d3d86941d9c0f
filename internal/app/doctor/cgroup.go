package doctor

import (
	"io/fs"
	"math"
	"path"
	"slices"
	"strconv"
	"strings"
)

// cgroupMemory returns the lowest memory limit of this process's control group and its ancestors, in bytes. root is the
// root file system. A container's limit is on the top group, and systemd's MemoryMax= is on the unit or its slice.
func cgroupMemory(root fs.FS) uint64 {
	v1, v2 := "/", "/"
	groups, _ := fs.ReadFile(root, "proc/self/cgroup") // Without this file, only the top groups are read.
	for line := range strings.Lines(string(groups)) {
		switch fields := strings.SplitN(strings.TrimSpace(line), ":", 3); {
		case len(fields) < 3:
		case fields[1] == "":
			v2 = fields[2]
		case slices.Contains(strings.Split(fields[1], ","), "memory"):
			v1 = fields[2]
		}
	}
	return min(lowestLimit(root, "sys/fs/cgroup", v2, "memory.max"),
		lowestLimit(root, "sys/fs/cgroup/memory", v1, "memory.limit_in_bytes"))
}

func lowestLimit(root fs.FS, mount, group, file string) uint64 {
	lowest := uint64(math.MaxUint64)
	for group = path.Join("/", group); ; group = path.Dir(group) {
		text, _ := fs.ReadFile(root, path.Join(mount, group, file)) // A missing file sets no limit, like "max".
		if limit, err := strconv.ParseUint(strings.TrimSpace(string(text)), 10, 64); err == nil {
			lowest = min(lowest, limit)
		}
		if group == "/" {
			return lowest
		}
	}
}
