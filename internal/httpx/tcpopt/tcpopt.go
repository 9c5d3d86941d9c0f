// Package tcpopt tunes and inspects TCP sockets. Only Linux supports these functions.
package tcpopt

import (
	"errors"
	"io"
	"net"
	"syscall"
)

// PreferBBR selects the BBR congestion control for a connection, or for all connections of a listener. Unlike Reno and
// CUBIC, BBR does not slow down when packets are lost at random. The socket keeps the system's default if the kernel
// lacks BBR, or does not allow this process to select it.
func PreferBBR(socket io.Closer) {
	_ = control(socket, selectBBR) // The default works too, and the doctor reports it.
}

// Congestion returns the name of the congestion control that PreferBBR leaves on a new socket of this process, such as
// "bbr" or "cubic". It returns errors.ErrUnsupported on other systems than Linux.
func Congestion() (string, error) { return congestion() }

// Acknowledged returns a counter of the bytes that the other end has acknowledged, and whether written bytes still wait
// for that. It returns errors.ErrUnsupported if the connection or the system cannot report this.
func Acknowledged(conn net.Conn) (bytes int64, pending bool, err error) {
	if simulated, ok := conn.(interface{ Acknowledged() (int64, bool) }); ok {
		bytes, pending = simulated.Acknowledged()
		return bytes, pending, nil
	}
	err = control(conn, func(fd int) (err error) {
		bytes, pending, err = acknowledged(fd)
		return err
	})
	return bytes, pending, err
}

// control calls use with the connection's file descriptor.
func control(conn io.Closer, use func(fd int) error) error {
	socket, ok := conn.(syscall.Conn)
	if !ok {
		return errors.ErrUnsupported
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return err
	}
	if closed := raw.Control(func(fd uintptr) { err = use(int(fd)) }); closed != nil {
		return closed
	}
	return err
}
