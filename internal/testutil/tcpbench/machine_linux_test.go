package tcpbench

import (
	"errors"
	"fmt"
	"os/exec"
	"runtime"
	"sync"
	"syscall"
	"time"

	"github.com/espresso-avs/espresso/internal/testutil/stalldisk"
)

// machine holds the faults of a disk and a clock, and applies them to every process that runs on it.
type machine struct {
	mu        sync.Mutex // Guards the fields below.
	disk      func(*stalldisk.Disk)
	offset    time.Duration
	processes map[*stalldisk.Disk]*wallClock
}

func newMachine() *machine {
	return &machine{disk: (*stalldisk.Disk).Resume, processes: map[*stalldisk.Disk]*wallClock{}}
}

// launch starts a process in a namespace. It returns a function that waits until the process has ended.
func (m *machine) launch(ns namespace, process *exec.Cmd) (wait func(), err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	var clock *wallClock
	disk, err := stalldisk.Start(func() (err error) {
		if err = ns.enter(); err == nil {
			clock, err = startWithClock(process, m.offset)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	m.disk(disk)
	m.processes[disk] = clock
	return func() {
		_ = process.Wait() // The caller reads the exit code.
		m.mu.Lock()
		defer m.mu.Unlock()
		delete(m.processes, disk)
		disk.Close()
		clock.close()
	}, nil
}

func (m *machine) setDisk(fault func(*stalldisk.Disk)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.disk = fault
	for disk := range m.processes {
		fault(disk)
	}
}

func (m *machine) setClock(offset time.Duration) (err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.offset = offset
	for _, clock := range m.processes {
		err = errors.Join(err, clock.set(offset))
	}
	return err
}

// breakDisk gives the subject's disk a fault until the repair.
func (s *trial) breakDisk(fault func(*stalldisk.Disk)) {
	m := s.sites[subject].machine
	m.setDisk(fault)
	s.onRepair(func() { m.setDisk((*stalldisk.Disk).Resume) })
}

func slowDisk(delay time.Duration) func(*trial) {
	return func(s *trial) {
		s.breakDisk(func(d *stalldisk.Disk) { d.Delay(delay) })
		s.observe(fmt.Sprint("each fsync takes ", delay), 8*time.Second)
		s.diagnose()
	}
}

func stalledDisk(s *trial) {
	s.breakDisk((*stalldisk.Disk).Stall)
	s.checkHealth()
	response, err := post(s.Context(), s.sites[subject].api+"/v0/submit/submit", submission(1, []byte("stalled")))
	if err != nil || response.status != 503 {
		s.Errorf("a submission gets status %d, want 503: %v", response.status, err)
	}
	s.expectLog(subject, "the disk has stalled")
	s.checkDoctors()
	s.expectVotes("during the stall", 0, 1, 2)
	s.repair()
	s.expectVotes("after the stall", subject)
	s.expectLog(subject, "the disk works again")
}

// pausedLog stops reading the subject's log, as a paused terminal does. The log level is trace meanwhile, and the
// subject's router restarts, so that the node has something to log.
func pausedLog(s *trial) {
	site := s.sites[subject]
	nextLevel := func() {
		must(s.T, site.process.Process.Signal(syscall.SIGUSR1))
		time.Sleep(200 * time.Millisecond) // Two pending signals would count as one.
	}
	nextLevel()
	nextLevel()
	s.onRepair(nextLevel)
	s.onRepair(site.log.pause(s.T, site.process.Process.Pid))
	s.observe("a paused log", 5*time.Second)
	routerRestart(true)(s)
	s.expectVotes("with a paused log", subject)
}

func killAll(s *trial) {
	s.killOnce()
	s.killOnce()
	s.diagnose()
}

// killOnce kills all operators at once, and starts them again. An operator holds a new transaction only in memory
// (ADR 5), so the client submits those again that were not final. None may then be delivered twice.
func (s *trial) killOnce() {
	s.ledger.setLoad(load{20, 200})
	time.Sleep(3 * time.Second)
	s.restarting.Store(true)
	for _, site := range s.sites {
		must(s.T, site.process.Process.Kill())
	}
	s.ledger.setLoad(load{})
	killed := time.Now()
	for _, site := range s.sites {
		<-site.ended
		site.start(s.T)
	}
	s.awaitHealthy()
	s.restarting.Store(false)
	pending := s.ledger.pending()
	s.ledger.resubmit(s.Context(), pending)
	s.ledger.setLoad(lightLoad)
	s.awaitVotes(voteLimit, everyone...)
	s.logf("all operators voted %.1f s after the kill; %d transactions were submitted again",
		time.Since(killed).Seconds(), len(pending))
}

// wrongClocks sets the operators' clocks ahead by the given seconds. The voters must continue to vote.
func wrongClocks(seconds map[int]time.Duration, voters ...int) func(*trial) {
	return func(s *trial) {
		if runtime.GOARCH != "amd64" {
			s.Skip("the test can only set the clock of a process on amd64")
		}
		for i, offset := range seconds {
			must(s.T, s.sites[i].machine.setClock(offset*time.Second))
			s.onRepair(func() { must(s.T, s.sites[i].machine.setClock(0)) })
		}
		s.diagnose()
		s.expectVotes("with wrong clocks", voters...)
		s.repair()
		s.expectVotes("with correct clocks", everyone...)
	}
}
