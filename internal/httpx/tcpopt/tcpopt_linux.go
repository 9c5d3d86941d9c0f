package tcpopt

import (
	"errors"
	"fmt"

	"golang.org/x/sys/unix"
)

func selectBBR(fd int) error {
	return unix.SetsockoptString(fd, unix.IPPROTO_TCP, unix.TCP_CONGESTION, "bbr")
}

func congestion() (string, error) {
	fd, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return "", fmt.Errorf("open a TCP socket: %w", err)
	}
	_ = selectBBR(fd) // The name shows whether it worked.
	name, err := unix.GetsockoptString(fd, unix.IPPROTO_TCP, unix.TCP_CONGESTION)
	return name, errors.Join(err, unix.Close(fd))
}

func acknowledged(fd int) (bytes int64, pending bool, err error) {
	info, err := unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO)
	if err != nil {
		return 0, false, err
	}
	return int64(info.Bytes_acked), info.Unacked > 0 || info.Notsent_bytes > 0, nil
}
