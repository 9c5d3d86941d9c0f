package simdisk

import (
	"path/filepath"
	"sync"
)

// meters holds the function of each directory that was passed to Meter.
var meters sync.Map

// Meter calls SkipSyncs, and then calls before for each sync in dir, with the file's path. The data only becomes
// durable when that call returns, so it can sleep to model a slow disk. The directory need not be attached.
func Meter(dir string, before func(path string)) {
	SkipSyncs()
	meters.Store(filepath.Clean(dir), before)
}

func meterSync(path string) {
	for dir, last := path, ""; dir != last; dir, last = filepath.Dir(dir), dir {
		if before, ok := meters.Load(dir); ok {
			before.(func(string))(path)
			return
		}
	}
}
