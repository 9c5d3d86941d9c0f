//go:build !linux

package doctor

import "errors"

var errSystem = errors.New("not supported on this platform")

func freeDisk(string) (uint64, error) { return 0, errSystem }
func memory() (uint64, error)         { return 0, errSystem }
func openFiles() (uint64, error)      { return 0, errSystem }
