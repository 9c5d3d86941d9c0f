package simdisk

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Image holds the files and directories that a power failure would leave, by their relative paths. It never changes.
type Image map[string]Entry

// Entry is a file or a directory of an Image.
type Entry struct {
	Mode fs.FileMode
	Data []byte
}

// Image returns the durable state at the given relative path and below it. The path "." selects the whole disk. The
// result is empty if the path itself is not durable.
func (d *Disk) Image(path string) Image {
	d.mu.Lock()
	defer d.mu.Unlock()
	n, image := d.root, Image{}
	for name := range strings.SplitSeq(path, string(filepath.Separator)) {
		if n != nil && name != "." {
			n = n.entries[name]
		}
	}
	if n != nil {
		image.add(path, n)
	}
	return image
}

func (im Image) add(path string, n *inode) {
	im[path], n.shared = Entry{n.mode, n.data}, true
	for name, child := range n.entries {
		im.add(filepath.Join(path, name), child)
	}
}

// Save replaces dir with the image. Hard links become separate files.
func (im Image) Save(dir string) error {
	err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o700))
	for path, e := range im {
		if path = filepath.Join(dir, path); e.Mode.IsDir() {
			err = errors.Join(err, os.MkdirAll(path, 0o700))
		} else {
			err = errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, e.Data, e.Mode))
		}
	}
	return err
}

// Restore leaves the directory as a power failure would have left it at the time of the image. The program must have
// closed all its files.
func (d *Disk) Restore(image Image) error { return errors.Join(image.Save(d.dir), d.SyncAll()) }
