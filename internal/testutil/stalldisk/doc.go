// Package stalldisk gives child processes a disk that a test can stall, slow down or fail. It intercepts their calls
// of fsync and fdatasync with a seccomp filter, so it works with any binary. It needs Linux 5.19, but no privileges.
package stalldisk
