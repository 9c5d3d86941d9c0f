package diskwatch

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"syscall"

	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/atomicfile/fsync"
)

const (
	blockBytes = 4096
	// growEvery is the number of probes after which the file grows by one block, which reveals a full disk. The other
	// probes overwrite a block, which spares the file system's journal.
	growEvery = 5
	// maxBlocks is the size at which the file is emptied.
	maxBlocks = 64
)

// errUnused means that the directory does not exist yet, or has always been read-only. A service that needs it reports
// that itself.
var errUnused = errors.New("the service does not write to the directory")

// probe writes to a file that has no name, so that it leaves nothing behind, even after a crash. Its methods may
// block, and must not be called concurrently.
type probe struct {
	dir    string
	file   *os.File // This is nil before the first write, and after an error other than a full disk.
	named  bool     // The operating system could not remove the file while it was open.
	worked bool     // A file has been created before.
	writes int64    // The successful writes since the file was empty.
}

func newProbe(dir string) *probe { return &probe{dir: dir} }

// write makes one block durable.
func (p *probe) write() error {
	err := p.prepare()
	if err == nil {
		block := make([]byte, blockBytes)
		_, _ = rand.Read(block) // It never fails. A compressing file system would not store zeros.
		_, err = p.file.WriteAt(block, p.writes/growEvery*blockBytes)
	}
	if err == nil {
		err = fsync.Data(p.file)
	}
	switch {
	case err == nil:
		p.writes++
	case !isFull(err): // On a full disk, closing the file would free just enough space for the next probe.
		p.close()
	}
	if failed := new(fs.PathError); errors.As(err, &failed) {
		return failed.Err // The file's name is of no use.
	}
	return err
}

// prepare creates the file, or empties it if it has reached its maximum size.
func (p *probe) prepare() error {
	if p.file != nil {
		if p.writes < maxBlocks*growEvery {
			return nil
		}
		p.writes = 0
		return p.file.Truncate(0)
	}
	file, err := os.CreateTemp(p.dir, ".probe.*"+atomicfile.TempSuffix)
	if err != nil {
		if !p.worked && !isFull(err) && !errors.Is(err, syscall.EIO) {
			return errUnused
		}
		return err
	}
	p.file, p.named, p.worked, p.writes = file, os.Remove(file.Name()) != nil, true, 0
	return nil
}

func (p *probe) close() {
	if p.file == nil {
		return
	}
	if _ = p.file.Close(); p.named { // The content does not matter.
		_ = os.Remove(p.file.Name())
	}
	p.file = nil
}

func isFull(err error) bool { return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) }
