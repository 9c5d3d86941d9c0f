//go:build !linux

package remote

import "syscall"

// setUserTimeout does nothing on this platform, which relies on TCP keep-alive alone.
func setUserTimeout(_, _ string, _ syscall.RawConn) error { return nil }
