//go:build unix

package devnet

import "syscall"

// ownGroup keeps Ctrl-C of the terminal from the devnet's processes: the devnet ends them itself, in order.
func ownGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
