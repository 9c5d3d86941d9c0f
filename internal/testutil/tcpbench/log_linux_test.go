package tcpbench

import (
	"bufio"
	"encoding/json"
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
}

// pipe returns the file to which a new process writes its log. The caller must close it.
func (l *nodeLog) pipe(t *testing.T) *os.File {
	t.Helper()
	reader, writer, err := os.Pipe()
	must(t, err)
	go func() {
		defer func() { _ = reader.Close() }()
		for lines := bufio.NewScanner(reader); lines.Scan(); {
			line := logLine{text: lines.Text(), read: time.Now()}
			_ = json.Unmarshal(lines.Bytes(), &line) // A crash prints plain text.
			l.mu.Lock()
			l.lines = append(l.lines, line)
			l.mu.Unlock()
		}
	}()
	return writer
}

// since returns the lines that were read after the given time.
func (l *nodeLog) since(start time.Time) []logLine {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(l.lines), func(line logLine) bool { return line.read.Before(start) })
}
