//go:build unix

package devnet

import "syscall"

// newProcessGroup starts a child in its own process group, so that Ctrl-C in the terminal does not reach it. The devnet
// stops its children itself.
func newProcessGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
