package daemon

import (
	"io"
	"os"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/internal/health/logqueue"
)

// pausedOutput returns a pipe that is not being read, and whose queue is full.
func pausedOutput(t *testing.T) (reader, writer *os.File) {
	reader, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { reader.Close(); writer.Close() })
	for _, size := range []int{256 << 10, 4 << 10, 1} {
		for before := logqueue.Dropped(); logqueue.Dropped() == before; {
			io.WriteString(Output(writer), strings.Repeat("x", size))
		}
	}
	return reader, writer
}

func TestLastErrorReplacesOlderLinesOfAFullQueue(t *testing.T) {
	reader, writer := pausedOutput(t)
	WriteLast(t.Context(), writer, "the cause") // It returns although the output is blocked.
	go func() {
		AwaitOutput(t.Context(), writer)
		writer.Close()
	}()
	all, err := io.ReadAll(reader)
	if at := strings.Index(string(all), "the cause"); err != nil || at < 0 || at > 2<<20 {
		t.Errorf("the error is at byte %d of %d (%v)", at, len(all), err)
	}
}

func TestAwaitOutputWaitsLongerThanAnExit(t *testing.T) {
	reader, writer := pausedOutput(t)
	written := make(chan struct{})
	go func() {
		defer close(written)
		AwaitOutput(t.Context(), writer)
	}()
	FlushOutput(t.Context())
	select {
	case <-written:
		t.Error("AwaitOutput returned while the output was blocked")
	default:
	}
	go io.Copy(io.Discard, reader)
	<-written
}
