//go:build !linux

package tcpopt

import "errors"

func selectBBR(int) error { return errors.ErrUnsupported }

func congestion() (string, error) { return "", errors.ErrUnsupported }

func acknowledged(int) (bytes int64, pending bool, err error) { return 0, false, errors.ErrUnsupported }
