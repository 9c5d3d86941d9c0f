package devnet

import (
	"encoding/json"
	"fmt"
	"io"
	"sync"
	"time"
)

// eventWriter prints the devnet's events as text or as JSON lines. mu guards out.
type eventWriter struct {
	mu    sync.Mutex
	out   io.Writer
	json  bool
	began time.Time
}

func newEventWriter(out io.Writer, asJSON bool) *eventWriter {
	return &eventWriter{out: out, json: asJSON, began: time.Now()}
}

// emit prints one event. JSON output contains its name and fields, and text output contains the formatted message.
func (e *eventWriter) emit(event string, fields map[string]any, format string, args ...any) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !e.json { // The services' log lines start with the time in the same format.
		e.line(time.Now().Format(time.TimeOnly) + " " + fmt.Sprintf(format, args...))
		return
	}
	line := map[string]any{"event": event, "at_ms": time.Since(e.began).Milliseconds()}
	for k, v := range fields {
		line[k] = v
	}
	raw, err := json.Marshal(line)
	if err != nil {
		raw = []byte(fmt.Sprintf("{%q:%q}", "event", event))
	}
	e.line(string(raw))
}

// page prints the address of the first operator's web page.
func (e *eventWriter) page(url string) {
	e.emit("page", map[string]any{"url": url},
		"open %s in a browser to watch this network; the page is ready in a few seconds", url)
}

// nextSteps prints what a new user can do with the operator at url. It is only for text output.
func (e *eventWriter) nextSteps(url string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.line(fmt.Sprintf(`
  The devnet is running, and Ctrl-C stops it. Its web page is %s/
  To submit a transaction, run this in another terminal:

    espresso client submit --url %s --namespace 42 --text hello --wait 10s
`, url, url))
}

// line prints one line. It ignores errors, because there is nowhere to report them if the output is closed.
func (e *eventWriter) line(text string) { _, _ = fmt.Fprintln(e.out, text) }
