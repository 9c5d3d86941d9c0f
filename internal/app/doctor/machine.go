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

// Machine is what the doctor asks of the machine that it runs on.
type Machine struct {
	Now       func() time.Time
	FreeDisk  func(dir string) (uint64, error) // bytes that this user may write
	Memory    func() (uint64, error)           // bytes, or the limit of this process' container
	OpenFiles func() (uint64, error)           // files that a process may have open
	Sync      func(dir string) ([]time.Duration, error)
}

// ThisMachine is the real one.
func ThisMachine() Machine {
	return Machine{Now: time.Now, FreeDisk: freeDisk, Memory: memory, OpenFiles: openFiles, Sync: timeSyncs}
}

// What a node needs.
const (
	diskLeast   = 1 << 30  // below it, a busy chain fills the disk within an hour
	diskGood    = 20 << 30 // some weeks of a chain with little to order
	memoryNode  = 256 << 20
	filesLeast  = 1024
	filesGood   = 4096 // a committee of a thousand, its clients and the database
	syncGood    = 10 * time.Millisecond
	syncSlowest = 50 * time.Millisecond
	syncs       = 32
)

func (e *examination) checkMachine(context.Context) {
	e.checkSync()
	e.checkDisk()
	e.checkMemory()
	e.checkOpenFiles()
}

// existing is the directory, or the nearest one above it that is there already.
func existing(dir string) string {
	for {
		if info, err := os.Stat(dir); err == nil && info.IsDir() || dir == filepath.Dir(dir) {
			return dir
		}
		dir = filepath.Dir(dir)
	}
}

// checkSync times what every vote waits for.
func (e *examination) checkSync() {
	dir := e.cfg.Key.Vault
	if e.cfg.Signer.Set() {
		dir = e.cfg.DataDir
	}
	dir = existing(dir)
	took, err := e.Machine.Sync(dir)
	if err != nil {
		e.judge("disk speed", Fault, err.Error(), "let the user that runs the node write to "+dir)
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
	e.judge("disk speed", grade, fmt.Sprintf("a small write is durable after %s (worst of %d: %s)",
		median.Round(time.Microsecond), len(took), worst.Round(time.Microsecond)),
		"every vote waits for it: put "+dir+" on a local SSD, not on a network or spinning disk")
}

// timeSyncs writes as the vault does: some kilobytes over themselves, then a sync.
func timeSyncs(dir string) (took []time.Duration, err error) {
	f, err := os.CreateTemp(dir, ".doctor-*")
	if err != nil {
		return nil, fmt.Errorf("time the disk: %w", err)
	}
	defer func() { err = errors.Join(err, f.Close(), os.Remove(f.Name())) }()
	page := make([]byte, 4096)
	for range syncs {
		began := time.Now()
		if _, err := f.WriteAt(page, 0); err != nil {
			return nil, fmt.Errorf("time the disk: %w", err)
		}
		if err := f.Sync(); err != nil {
			return nil, fmt.Errorf("time the disk: %w", err)
		}
		took = append(took, time.Since(began))
	}
	return took[1:], nil // the first one made the file
}

func (e *examination) checkDisk() {
	free, err := e.Machine.FreeDisk(existing(e.cfg.DataDir))
	if err != nil {
		e.unknown("disk space", err.Error())
		return
	}
	e.judge("disk space", e.atLeast(free, diskLeast, diskGood), size(free)+" free for "+e.cfg.DataDir,
		fmt.Sprintf("make room, or move data_dir while the node is stopped: have %s", size(diskGood)))
}

func (e *examination) checkMemory() {
	have, err := e.Machine.Memory()
	if err != nil {
		e.unknown("memory", err.Error())
		return
	}
	need := uint64(memoryNode + e.cfg.Payload.MempoolBytes + e.cfg.Storage.CacheMB<<20)
	e.judge("memory", e.atLeast(have, memoryNode, need), size(have)+" in all",
		fmt.Sprintf("give the node %s, or lower payload.mempool_bytes: a full mempool ends it otherwise", size(need)))
}

func (e *examination) checkOpenFiles() {
	limit, err := e.Machine.OpenFiles()
	if err != nil {
		e.unknown("open files", err.Error())
		return
	}
	e.judge("open files", e.atLeast(limit, filesLeast, filesGood), fmt.Sprintf("a process may have %d", limit),
		fmt.Sprintf("allow %d: LimitNOFILE in the systemd unit, `ulimit -Hn` in a shell", 16*filesGood))
}

func (e *examination) atLeast(have, least, good uint64) Grade {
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

// Memory is the machine's in bytes, or the limit of the container when that is less. An error: this system does not
// say.
func Memory() (uint64, error) { return memory() }
