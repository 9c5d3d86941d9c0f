package doctor

import (
	"fmt"
	"os"
	"syscall"
)

func freeDisk(dir string) (uint64, error) {
	var s syscall.Statfs_t
	if err := syscall.Statfs(dir, &s); err != nil {
		return 0, fmt.Errorf("read the free space of %s: %w", dir, err)
	}
	return s.Bavail * uint64(s.Bsize), nil
}

// memory returns the machine's memory in bytes, or the limit of the container or systemd unit if that is lower.
func memory() (uint64, error) {
	var s syscall.Sysinfo_t
	if err := syscall.Sysinfo(&s); err != nil {
		return 0, fmt.Errorf("read the memory size: %w", err)
	}
	have := uint64(s.Totalram) * uint64(s.Unit) //nolint:unconvert // it has 32 bits on some machines
	return min(have, cgroupMemory(os.DirFS("/"))), nil
}

// openFiles returns the hard limit on open files, because Go raises the soft limit to that value at startup.
func openFiles() (uint64, error) {
	var l syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &l); err != nil {
		return 0, fmt.Errorf("read the limit on open files: %w", err)
	}
	return l.Max, nil
}
