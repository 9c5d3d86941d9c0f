package tcpbench

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"testing"
	"time"
)

// logLine is a line of an operator's log.
type logLine struct {
	Level, Message string
	text           string
	read           time.Time
}

// nodeLog collects the log of an operator, across its restarts.
type nodeLog struct {
	mu    sync.Mutex // Guards lines.
	lines []logLine

	paused sync.Mutex // Nothing is read while this is held.
}

// pipe returns the file to which a new process writes its log. The caller must close it.
func (l *nodeLog) pipe(t *testing.T) *os.File {
	t.Helper()
	reader, writer, err := os.Pipe()
	must(t, err)
	go func() {
		defer func() { _ = reader.Close() }()
		for lines := bufio.NewScanner(pausableReader{reader, &l.paused}); lines.Scan(); {
			if len(lines.Bytes()) == 0 {
				continue
			}
			line := logLine{text: lines.Text(), read: time.Now()}
			_ = json.Unmarshal(lines.Bytes(), &line) // A crash prints plain text.
			l.mu.Lock()
			l.lines = append(l.lines, line)
			l.mu.Unlock()
		}
	}()
	return writer
}

type pausableReader struct {
	io.Reader
	paused *sync.Mutex
}

func (r pausableReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	r.paused.Lock()
	defer r.paused.Unlock()
	return n, err
}

// pause stops reading the log of a process, and fills its pipe with empty lines, so that its next write blocks.
func (l *nodeLog) pause(t *testing.T, pid int) (resume func()) {
	t.Helper()
	pipe, err := os.OpenFile(fmt.Sprintf("/proc/%d/fd/2", pid), os.O_WRONLY, 0)
	must(t, err)
	l.paused.Lock()
	go func() {
		_, _ = pipe.Write(bytes.Repeat([]byte("\n"), 1<<20))
		_ = pipe.Close()
	}()
	return l.paused.Unlock
}

// since returns the lines that were read after the given time.
func (l *nodeLog) since(start time.Time) []logLine {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(l.lines), func(line logLine) bool { return line.read.Before(start) })
}
