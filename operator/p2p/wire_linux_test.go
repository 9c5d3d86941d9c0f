package p2p_test

import (
	"net"
	"os"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/internal/httpx/tcpopt"
)

func congestionOf(t *testing.T, conn net.Conn) (name string) {
	t.Helper()
	raw, err := conn.(syscall.Conn).SyscallConn()
	check(t, err)
	check(t, raw.Control(func(fd uintptr) {
		name, err = unix.GetsockoptString(int(fd), unix.IPPROTO_TCP, unix.TCP_CONGESTION)
	}))
	check(t, err)
	return name
}

func TestDialedAndAcceptedSocketsUseBBR(t *testing.T) {
	inside, loopback := inNamespace(t)
	if !inside {
		return
	}
	if !loopback { // Every kernel has Reno. If /proc is read-only, the machine's default applies.
		_ = os.WriteFile("/proc/sys/net/ipv4/tcp_congestion_control", []byte("reno"), 0)
	}
	want, err := tcpopt.Congestion()
	check(t, err)
	if allowed, _ := os.ReadFile("/proc/sys/net/ipv4/tcp_allowed_congestion_control"); want != "bbr" {
		t.Logf("this process cannot select BBR, so the sockets must keep %s (allowed: %s)", want, allowed)
	}
	_, nodes := mesh(t, 2, nil)
	listener, err := httpx.ListenTCP("127.0.0.1:0")
	check(t, err)
	defer listener.Close()
	dialed, err := httpx.DialContext(t.Context(), "tcp", listener.Addr().String())
	check(t, err)
	defer dialed.Close()
	accepted, err := listener.Accept()
	check(t, err)
	defer accepted.Close()
	for name, conn := range map[string]net.Conn{
		"one peer": nodes[0].FirstSocket(), "other peer": nodes[1].FirstSocket(),
		"HTTP client": dialed, "HTTP server": accepted,
	} {
		if got := congestionOf(t, conn); got != want {
			t.Errorf("%s: the socket uses %s, want %s", name, got, want)
		}
		if tcpopt.SenderOf(conn) == nil {
			t.Errorf("%s: the socket does not report acknowledgments", name)
		}
	}
}
