//go:build !unix

package devnet

import "syscall"

func newProcessGroup() *syscall.SysProcAttr { return nil }

func lowerPriority(int) {}
