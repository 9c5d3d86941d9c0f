package tcpbench

import (
	"debug/elf"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"syscall"
	"time"
)

// wallClock sets the wall clock of one process. Its monotonic clock does not change.
//
// Linux has no namespace for the wall clock, and a Go program reads it without a system call or the C library. It
// calls clock_gettime in the vDSO, a library that the kernel maps into every process. So the test changes the process's
// private copy of that library, and the program itself stays as it is shipped.
type wallClock struct {
	memory *os.File
	offset int64 // The address of the seconds that are added.
}

// startWithClock starts a process whose clock is ahead by offset. The calling thread must be locked. The clock is nil
// on other processors than amd64.
func startWithClock(process *exec.Cmd, offset time.Duration) (c *wallClock, err error) {
	if runtime.GOARCH != "amd64" {
		return nil, process.Start()
	}
	process.SysProcAttr = &syscall.SysProcAttr{Ptrace: true} // It stops before its first instruction.
	if err := process.Start(); err != nil {
		return nil, err
	}
	pid, c := process.Process.Pid, new(wallClock)
	if _, err := syscall.Wait4(pid, nil, 0, nil); err != nil {
		return nil, err
	}
	if c.memory, err = os.OpenFile(fmt.Sprintf("/proc/%d/mem", pid), os.O_RDWR, 0); err != nil {
		return nil, err
	}
	if err := c.install(pid); err != nil {
		return nil, fmt.Errorf("change the vDSO: %w", err)
	}
	return c, errors.Join(c.set(offset), syscall.PtraceDetach(pid))
}

// install points the vDSO's symbol for clock_gettime to a wrapper. That takes the place of the section headers, which
// a running program does not read.
func (c *wallClock) install(pid int) error {
	base, err := findVDSO(pid)
	if err != nil {
		return err
	}
	image := io.NewSectionReader(c.memory, base, 1<<20)
	library, err := elf.NewFile(image)
	if err != nil {
		return err
	}
	var header elf.Header64
	symbols, err := library.DynamicSymbols()
	if err := errors.Join(err, binary.Read(image, binary.LittleEndian, &header)); err != nil {
		return err
	}
	i := slices.IndexFunc(symbols, func(s elf.Symbol) bool { return s.Name == "__vdso_clock_gettime" })
	if i < 0 {
		return errors.New("it has no clock_gettime")
	}
	const valueField = 8 // The position of the address in a symbol. DynamicSymbols omits the first symbol.
	symbol := int64(library.Section(".dynsym").Offset) + int64(i+1)*elf.Sym64Size
	wrapper := (int64(header.Shoff) + 7) &^ 7
	code := clockWrapper(int64(symbols[i].Value) - wrapper)
	c.offset = base + wrapper + int64(len(code))
	_, err = c.memory.WriteAt(code, base+wrapper)
	return errors.Join(err, c.write(base+symbol+valueField, wrapper))
}

// clockWrapper returns amd64 code that calls the clock_gettime at the given distance from its start. For the wall
// clock, it then adds the seconds in the eight bytes after the code.
func clockWrapper(distance int64) []byte {
	return slices.Concat(
		[]byte{0x57, 0x56, 0x50}, // push rdi; push rsi; push rax
		binary.LittleEndian.AppendUint32([]byte{0xe8}, uint32(distance-8)), // call clock_gettime
		[]byte{0x59, 0x5e, 0x5f},              // pop rcx; pop rsi; pop rdi
		[]byte{0x85, 0xff, 0x75, 0x0a},        // test edi, edi; jnz to the return
		[]byte{0x48, 0x8b, 0x0d, 10, 0, 0, 0}, // mov rcx, [rip+10]
		[]byte{0x48, 0x01, 0x0e, 0xc3},        // add [rsi], rcx; ret
		make([]byte, 6),                       // This aligns the seconds.
	)
}

func findVDSO(pid int) (address int64, err error) {
	mappings, err := os.ReadFile(fmt.Sprintf("/proc/%d/maps", pid))
	match := regexp.MustCompile(`(?m)^(\w+)-.*\[vdso\]$`).FindSubmatch(mappings)
	if match == nil {
		return 0, errors.Join(err, errors.New("the process has none"))
	}
	return strconv.ParseInt(string(match[1]), 16, 64)
}

// set makes the clock run ahead by offset, in whole seconds.
func (c *wallClock) set(offset time.Duration) error {
	return c.write(c.offset, int64(offset/time.Second))
}

func (c *wallClock) write(address, value int64) error {
	_, err := c.memory.WriteAt(binary.LittleEndian.AppendUint64(nil, uint64(value)), address)
	return err
}

func (c *wallClock) close() {
	if c != nil {
		_ = c.memory.Close()
	}
}
