//go:build unix

package devnet

import "syscall"

// newProcessGroup starts a child in its own process group, so that Ctrl-C in the terminal does not reach it. The devnet
// stops its children itself.
func newProcessGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// lowerPriority makes a child's process group yield the CPU to the devnet's own process.
func lowerPriority(pid int) {
	_ = syscall.Setpriority(syscall.PRIO_PGRP, pid, 15) // If this fails, Ethereum only responds more slowly.
}
