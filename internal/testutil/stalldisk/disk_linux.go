package stalldisk

import (
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Disk controls the syncs of the processes that Start has started. It is safe for concurrent use.
type Disk struct {
	listener int // The file descriptor on which the kernel reports the calls.
	fault    atomic.Pointer[fault]
	closed   chan struct{}
	closing  sync.Once
	running  sync.WaitGroup
}

// fault describes what happens to a sync. The zero values let it pass.
type fault struct {
	stalled  bool
	delay    time.Duration
	errno    syscall.Errno
	replaced chan struct{}
}

// Start calls start on a new thread, and returns the disk of all processes that start creates on that thread, and of
// their children. start must not sync files itself.
func Start(start func() error) (*Disk, error) {
	d := &Disk{closed: make(chan struct{})}
	d.Resume()
	started := make(chan error)
	go func() {
		runtime.LockOSThread() // A filter cannot be removed, so the thread must end with this goroutine.
		if err := d.installFilter(); err != nil {
			started <- fmt.Errorf("install the seccomp filter: %w", err)
			return
		}
		d.running.Go(d.serve)
		started <- start()
		<-d.closed // A child with a parent-death signal would end together with this thread.
	}()
	if err := <-started; err != nil {
		d.Close()
		return nil, err
	}
	return d, nil
}

// Stall blocks every sync until the next call of Delay, Fail or Resume.
func (d *Disk) Stall() { d.set(&fault{stalled: true}) }

// Delay makes every sync take this much longer.
func (d *Disk) Delay(by time.Duration) { d.set(&fault{delay: by}) }

// Fail makes every sync return an error.
func (d *Disk) Fail(errno syscall.Errno) { d.set(&fault{errno: errno}) }

// Resume ends the current fault.
func (d *Disk) Resume() { d.set(&fault{}) }

// Close releases the disk. Call it after the processes have exited, because their syncs fail afterward.
func (d *Disk) Close() {
	d.closing.Do(func() {
		close(d.closed)
		d.running.Wait()
		if d.listener > 0 {
			_ = unix.Close(d.listener) // Nothing was written to it.
		}
	})
}

func (d *Disk) set(f *fault) {
	f.replaced = make(chan struct{})
	if old := d.fault.Swap(f); old != nil {
		close(old.replaced)
	}
}

// installFilter makes the kernel report the syncs of the current thread and of its future children.
func (d *Disk) installFilter() error {
	const equals, result = unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, unix.BPF_RET | unix.BPF_K
	rules := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // Load the number of the system call.
		{Code: equals, K: unix.SYS_FSYNC, Jt: 1},
		{Code: equals, K: unix.SYS_FDATASYNC, Jf: 1},
		{Code: result, K: unix.SECCOMP_RET_USER_NOTIF},
		{Code: result, K: unix.SECCOMP_RET_ALLOW},
	}
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return err
	}
	// As on a real disk, only a fatal signal interrupts the wait.
	const flags = unix.SECCOMP_FILTER_FLAG_NEW_LISTENER | unix.SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV
	program := &unix.SockFprog{Len: uint16(len(rules)), Filter: &rules[0]}
	fd, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags,
		uintptr(unsafe.Pointer(program)))
	if errno != 0 {
		return errno
	}
	d.listener = int(fd)
	return nil
}

// notification is the kernel's struct seccomp_notif.
type notification struct {
	id uint64
	_  [72]byte
}

// response is the kernel's struct seccomp_notif_resp.
type response struct {
	id    uint64
	_     int64
	errno int32
	flags uint32
}

// serve receives the calls until the disk is closed.
func (d *Disk) serve() {
	const pollMilliseconds = 100
	for {
		select {
		case <-d.closed:
			return
		default:
		}
		ready := []unix.PollFd{{Fd: int32(d.listener), Events: unix.POLLIN}}
		if _, err := unix.Poll(ready, pollMilliseconds); err != nil || ready[0].Revents&unix.POLLIN == 0 {
			continue
		}
		var call notification
		if d.ioctl(unix.SECCOMP_IOCTL_NOTIF_RECV, unsafe.Pointer(&call)) {
			d.running.Go(func() { d.respond(call.id) })
		}
	}
}

// respond lets one call continue or fail, once the current fault allows that.
func (d *Disk) respond(id uint64) {
	for {
		f := d.fault.Load()
		var due <-chan time.Time
		if !f.stalled {
			due = time.After(f.delay)
		}
		select {
		case <-d.closed:
			return
		case <-f.replaced:
		case <-due:
			r := response{id: id, errno: -int32(f.errno)}
			if f.errno == 0 {
				r.flags = unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE
			}
			d.ioctl(unix.SECCOMP_IOCTL_NOTIF_SEND, unsafe.Pointer(&r))
			return
		}
	}
}

// ioctl reports whether a request has succeeded. It fails if the process that made the call has ended.
func (d *Disk) ioctl(request uintptr, argument unsafe.Pointer) bool {
	for {
		_, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(d.listener), request, uintptr(argument))
		if errno != unix.EINTR {
			return errno == 0
		}
	}
}
