package tcpbench

import (
	"bytes"
	"fmt"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/espresso-avs/espresso/internal/testutil/simnet"
)

// lateness measures how much later than planned the router delivers packets. That is how long a process waits for a
// processor on this machine, which the simulation does not model.
var lateness struct{ nanoseconds, packets atomic.Int64 }

// takeLateness returns the mean lateness of the packets since the previous call.
func takeLateness() time.Duration {
	return time.Duration(lateness.nanoseconds.Swap(0) / max(1, lateness.packets.Swap(0)))
}

// hostAddress returns the IP address of host i. The hosts are the operators, followed by the benchmark itself.
func hostAddress(i int) string { return fmt.Sprintf("10.77.0.%d", i+1) }

func deviceName(i int) string { return fmt.Sprint("wan", i) }

// startRouter creates a TUN device for each operator and one for the benchmark, and forwards IP packets between them.
// It delays the packets between operators like the simulation does, because many kernels lack the netem module.
func startRouter(t *testing.T, operators int) {
	t.Helper()
	devices := make([]*os.File, operators+1)
	for i := range devices {
		devices[i] = openTUN(t, deviceName(i))
	}
	for from, device := range devices {
		paths := make([]chan packet, len(devices))
		delays := make([]time.Duration, len(devices))
		for to := range devices {
			paths[to] = make(chan packet, 4096)
			if from < operators && to < operators {
				delays[to] = simnet.WideArea(from, to)
			}
			go deliver(paths[to], devices[to])
		}
		go route(device, paths, delays)
	}
}

type packet struct {
	data []byte
	due  time.Time
}

// route passes each packet of a device to the path to its destination, until the device is closed.
func route(device *os.File, paths []chan packet, delays []time.Duration) {
	const headerBytes, lastAddressByte = 20, 19
	for buf := make([]byte, 2048); ; {
		n, err := device.Read(buf)
		if err != nil {
			break
		}
		if to := int(buf[lastAddressByte]) - 1; n >= headerBytes && buf[0]>>4 == 4 && to >= 0 && to < len(paths) {
			paths[to] <- packet{bytes.Clone(buf[:n]), time.Now().Add(delays[to])}
		}
	}
	for _, path := range paths {
		close(path)
	}
}

func deliver(path <-chan packet, device *os.File) {
	for p := range path {
		time.Sleep(time.Until(p.due))
		lateness.nanoseconds.Add(int64(time.Since(p.due)))
		lateness.packets.Add(1)
		_, _ = device.Write(p.data) // The packet is lost if the device is down.
	}
}

func openTUN(t *testing.T, name string) *os.File {
	t.Helper()
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	must(t, err)
	request, err := unix.NewIfreq(name)
	must(t, err)
	request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
	must(t, unix.IoctlIfreq(fd, unix.TUNSETIFF, request))
	device := os.NewFile(uintptr(fd), name)
	t.Cleanup(func() { _ = device.Close() })
	return device
}
