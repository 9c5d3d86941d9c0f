//go:build !linux

package stalldisk

import (
	"errors"
	"syscall"
	"time"
)

// Disk only works on Linux.
type Disk struct{}

// Start returns errors.ErrUnsupported.
func Start(func() error) (*Disk, error) { return nil, errors.ErrUnsupported }

// Stall does nothing.
func (*Disk) Stall() {}

// Delay does nothing.
func (*Disk) Delay(time.Duration) {}

// Fail does nothing.
func (*Disk) Fail(syscall.Errno) {}

// Resume does nothing.
func (*Disk) Resume() {}

// Close does nothing.
func (*Disk) Close() {}
