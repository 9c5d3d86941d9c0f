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

// Sender reports how far a connection's data has been delivered. Simulated connections implement it themselves.
type Sender interface {
	// Acknowledged returns a counter of the bytes that the other end has acknowledged, and whether written bytes still
	// wait for that.
	Acknowledged() (bytes int64, pending bool)
}

// SenderOf returns a connection's Sender, or nil if the connection or the system has none.
func SenderOf(conn net.Conn) Sender {
	if simulated, ok := conn.(Sender); ok {
		return simulated
	}
	if _, _, err := (kernelSender{conn}).read(); err != nil {
		return nil
	}
	return kernelSender{conn}
}

type kernelSender struct{ conn net.Conn }

var _ Sender = kernelSender{}

// Acknowledged implements Sender.
func (s kernelSender) Acknowledged() (bytes int64, pending bool) {
	bytes, pending, _ = s.read() // It only fails once the connection is closed.
	return bytes, pending
}

func (s kernelSender) read() (bytes int64, pending bool, err error) {
	err = control(s.conn, func(fd int) (err error) {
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
