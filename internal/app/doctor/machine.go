package doctor

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// Machine measures the host. Tests replace its functions.
type Machine struct {
	Now       func() time.Time
	FreeDisk  func(dir string) (uint64, error) // The bytes available to this user.
	Memory    func() (uint64, error)           // The total bytes, or the container's limit.
	OpenFiles func() (uint64, error)           // The limit on open files per process.
	Sync      func(dir string) ([]time.Duration, error)
	// Congestion returns the TCP congestion control that this process gets, and those that any user may select.
	Congestion func() (name string, allowed []string, err error)
}

// ThisMachine returns a Machine that measures the real host.
func ThisMachine() Machine {
	return Machine{Now: time.Now, FreeDisk: freeDisk, Memory: memory, OpenFiles: openFiles, Sync: timeSyncs,
		Congestion: congestion}
}

// These are the resource requirements of a node.
const (
	diskMinimum  = 1 << 30  // With less free space, a busy chain can fill the disk within an hour.
	diskGood     = 20 << 30 // This lasts several weeks under a light load.
	memoryNode   = 256 << 20
	filesMinimum = 1024
	filesGood    = 4096 // This is enough for 1,000 operators, the API clients and the database.
	syncGood     = 10 * time.Millisecond
	syncSlowest  = 50 * time.Millisecond
	syncs        = 32
	syncsFor     = 2 * time.Second // The measurement of a slow disk ends early.
)

func (c *checker) checkLimits(context.Context) {
	c.checkMemory()
	c.checkOpenFiles()
}

// existing returns dir if it exists, and otherwise its nearest existing ancestor.
func existing(dir string) string {
	for {
		if info, err := os.Stat(dir); err == nil && info.IsDir() || dir == filepath.Dir(dir) {
			return dir
		}
		dir = filepath.Dir(dir)
	}
}

// voteDir returns the directory to which the node writes before each vote.
func (c *checker) voteDir() string {
	if c.cfg.Signer.Set() {
		return c.cfg.DataDir
	}
	return c.cfg.Key.Vault
}

// checkDataSync writes to data_dir, which may be on a different disk than the vault. Votes do not depend on its speed,
// so the only possible finding is a timeout.
func (c *checker) checkDataSync(context.Context) {
	if dir := existing(c.cfg.DataDir); dir != existing(c.voteDir()) {
		_, _ = c.Machine.Sync(dir)
	}
}

// checkSync measures the fsync latency, which delays every vote.
func (c *checker) checkSync(context.Context) {
	dir := existing(c.voteDir())
	took, err := c.Machine.Sync(dir)
	if err != nil {
		c.record("disk speed", Fault, err.Error(), "give the node's user write access to "+dir)
		return
	}
	slices.Sort(took)
	median, worst := took[len(took)/2], took[len(took)-1]
	grade := OK
	if median > syncGood {
		grade = Warning
	}
	if median > syncSlowest {
		grade = Fault
	}
	c.record("disk speed", grade, fmt.Sprintf("median fsync latency is %s (worst of %d: %s)",
		median.Round(time.Microsecond), len(took), worst.Round(time.Microsecond)),
		"every vote waits for an fsync: put "+dir+" on a local SSD, not on a network or spinning disk")
}

// timeSyncs measures disk writes like the one that a node makes before each vote. Each overwrites 4 KiB in place and
// calls fsync.
func timeSyncs(dir string) (took []time.Duration, err error) {
	f, err := os.CreateTemp(dir, ".doctor-*")
	if err != nil {
		return nil, fmt.Errorf("measure disk latency: %w", err)
	}
	// Remove the file at once, so that it does not remain if the disk stalls. Some systems only allow that later.
	early := os.Remove(f.Name())
	defer func() {
		if err = errors.Join(err, f.Close()); early != nil {
			err = errors.Join(err, os.Remove(f.Name()))
		}
	}()
	page := make([]byte, 4096)
	for first := time.Now(); len(took) < 2 || len(took) < syncs && time.Since(first) < syncsFor; {
		began := time.Now()
		if _, err := f.WriteAt(page, 0); err != nil {
			return nil, fmt.Errorf("measure disk latency: %w", err)
		}
		if err := f.Sync(); err != nil {
			return nil, fmt.Errorf("measure disk latency: %w", err)
		}
		took = append(took, time.Since(began))
	}
	return took[1:], nil // The first write also allocated the file.
}

func (c *checker) checkDisk(context.Context) {
	free, err := c.Machine.FreeDisk(existing(c.cfg.DataDir))
	if err != nil {
		c.unknown("disk space", err.Error())
		return
	}
	c.record("disk space", c.atLeast(free, diskMinimum, diskGood), size(free)+" free for "+c.cfg.DataDir,
		fmt.Sprintf("free up space, or move data_dir while the node is stopped; %s is recommended", size(diskGood)))
}

func (c *checker) checkMemory() {
	have, err := c.Machine.Memory()
	if err != nil {
		c.unknown("memory", err.Error())
		return
	}
	need := uint64(memoryNode + c.cfg.Payload.MempoolBytes + c.cfg.Storage.CacheMB<<20)
	c.record("memory", c.atLeast(have, memoryNode, need), size(have)+" in total",
		fmt.Sprintf("give the node %s or lower payload.mempool_bytes, so that a full mempool fits", size(need)))
}

func (c *checker) checkOpenFiles() {
	limit, err := c.Machine.OpenFiles()
	if err != nil {
		c.unknown("open files", err.Error())
		return
	}
	c.record("open files", c.atLeast(limit, filesMinimum, filesGood), fmt.Sprintf("the limit is %d per process", limit),
		fmt.Sprintf("raise the limit to %d with LimitNOFILE in the systemd unit, or `ulimit -Hn` in a shell",
			16*filesGood))
}

func (c *checker) atLeast(have, least, good uint64) Grade {
	switch {
	case have < least:
		return Fault
	case have < good:
		return Warning
	default:
		return OK
	}
}

func size(bytes uint64) string {
	if bytes >= 1<<30 {
		return fmt.Sprintf("%.1f GiB", float64(bytes)/(1<<30))
	}
	return fmt.Sprintf("%d MiB", bytes>>20)
}

// Memory returns the machine's memory in bytes, or the container's limit if that is lower. It returns an error on
// platforms other than Linux.
func Memory() (uint64, error) { return memory() }
