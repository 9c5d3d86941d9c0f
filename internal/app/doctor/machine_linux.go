package doctor

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"
)

func freeDisk(dir string) (uint64, error) {
	var s syscall.Statfs_t
	if err := syscall.Statfs(dir, &s); err != nil {
		return 0, fmt.Errorf("free space of %s: %w", dir, err)
	}
	return s.Bavail * uint64(s.Bsize), nil
}

// memory is the machine's, or the limit of the container when that is less.
func memory() (uint64, error) {
	var s syscall.Sysinfo_t
	if err := syscall.Sysinfo(&s); err != nil {
		return 0, fmt.Errorf("size of the memory: %w", err)
	}
	have := uint64(s.Totalram) * uint64(s.Unit) //nolint:unconvert // it has 32 bits on some machines
	for _, file := range []string{"/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"} {
		text, err := os.ReadFile(file)
		if err != nil {
			continue
		}
		if limit, err := strconv.ParseUint(strings.TrimSpace(string(text)), 10, 64); err == nil {
			have = min(have, limit)
		}
	}
	return have, nil
}

// openFiles is the hard limit: Go programs raise the soft one to it when they start.
func openFiles() (uint64, error) {
	var l syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &l); err != nil {
		return 0, fmt.Errorf("limit of open files: %w", err)
	}
	return l.Max, nil
}
