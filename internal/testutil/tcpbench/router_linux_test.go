package tcpbench

import (
	"bytes"
	"math/rand/v2"
	"net/netip"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/espresso-avs/espresso/internal/testutil/simnet"
)

// lateness measures how much later than planned the routers deliver packets. That is how long a process waits for a
// processor on this machine, which the simulation does not model.
var lateness struct{ nanoseconds, packets atomic.Int64 }

// takeLateness returns the mean lateness of the packets since the previous call.
func takeLateness() time.Duration {
	return time.Duration(lateness.nanoseconds.Swap(0) / max(1, lateness.packets.Swap(0)))
}

// line holds the faults of one host's internet connection. The zero value has none.
type line struct {
	offline   bool
	loss      float64       // The fraction of the packets from this host that is lost.
	jitter    time.Duration // The largest extra delay of a packet from this host. Packets stay in order.
	maxPacket int           // Larger packets are dropped in both directions, without an ICMP message.
	blocked   map[int]bool  // The hosts that get no packets from this one.
}

func (l *line) carries(size int) bool { return !l.offline && (l.maxPacket == 0 || size <= l.maxPacket) }

// router takes the place of the internet. It forwards IP packets between the TUN devices of the hosts, which are the
// operators followed by the test itself. It delays and drops packets, because many kernels lack the netem module.
type router struct {
	mu    sync.Mutex // Guards the fields below.
	lines []line
	hosts map[netip.Addr]int
}

// startRouter forwards packets until the devices are closed. Packets between operators take as long as in the
// simulation.
func startRouter(devices []*os.File) *router {
	r := &router{lines: make([]line, len(devices)), hosts: map[netip.Addr]int{}}
	for from, device := range devices {
		paths := make([]chan packet, len(devices))
		for to := range devices {
			paths[to] = make(chan packet, 16384)
			go deliver(paths[to], devices[to])
		}
		go r.read(from, device, paths)
	}
	return r
}

// setLine replaces the faults of the given hosts.
func (r *router) setLine(l line, hosts ...int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, i := range hosts {
		r.lines[i] = l
	}
}

// assign routes an IP address to a host. The host's previous address of that IP version then leads nowhere.
func (r *router) assign(address string, host int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	ip := netip.MustParseAddr(address)
	for previous, owner := range r.hosts {
		if owner == host && previous.Is4() == ip.Is4() {
			delete(r.hosts, previous)
		}
	}
	r.hosts[ip] = host
}

type packet struct {
	data []byte
	due  time.Time
}

// read passes each packet of a device to the path to its destination, until the device is closed.
func (r *router) read(from int, device *os.File, paths []chan packet) {
	for buf := make([]byte, 2048); ; {
		n, err := device.Read(buf)
		if err != nil {
			break
		}
		if to, delay, ok := r.route(from, buf[:n]); ok {
			paths[to] <- packet{bytes.Clone(buf[:n]), time.Now().Add(delay)}
		}
	}
	for _, path := range paths {
		close(path)
	}
}

// route returns the host that a packet is for, and its delay. The result ok is false if the packet is lost.
func (r *router) route(from int, data []byte) (to int, delay time.Duration, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	to, ok = r.hosts[destination(data)]
	source, target := &r.lines[from], &r.lines[to]
	if operators := len(r.lines) - 1; from < operators && to < operators {
		delay = simnet.WideArea(from, to)
	}
	return to, delay + rand.N(source.jitter+1), ok && source.carries(len(data)) && target.carries(len(data)) &&
		!source.blocked[to] && rand.Float64() >= source.loss
}

// destination returns the address that an IP packet is for, or the zero address if the packet is too short.
func destination(data []byte) netip.Addr {
	switch {
	case len(data) >= 20 && data[0]>>4 == 4:
		return netip.AddrFrom4([4]byte(data[16:20]))
	case len(data) >= 40 && data[0]>>4 == 6:
		return netip.AddrFrom16([16]byte(data[24:40]))
	}
	return netip.Addr{}
}

func deliver(path <-chan packet, device *os.File) {
	var due time.Time
	for p := range path {
		if p.due.After(due) {
			due = p.due
		}
		time.Sleep(time.Until(due))
		lateness.nanoseconds.Add(int64(time.Since(due)))
		lateness.packets.Add(1)
		_, _ = device.Write(p.data) // The packet is lost if the device is down.
	}
}

// openTUN creates a TUN device in a namespace, and sets it up.
func openTUN(t *testing.T, ns namespace, name string) (device *os.File) {
	t.Helper()
	request, err := unix.NewIfreq(name)
	must(t, err)
	request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
	must(t, ns.do(func() error {
		fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
		if err != nil {
			return os.NewSyscallError("open /dev/net/tun", err)
		}
		err = unix.IoctlIfreq(fd, unix.TUNSETIFF, request)
		device = os.NewFile(uintptr(fd), name)
		return err
	}))
	t.Cleanup(func() { _ = device.Close() })
	ns.sh(t, "ip link set %s txqueuelen 4096 up", name)
	return device
}
