package devnet

import (
	"encoding/json"
	"fmt"
	"io"
	"sync"
	"time"
)

// eventWriter tells people, or with JSON programs, what the devnet does. mu guards out.
type eventWriter struct {
	mu    sync.Mutex
	out   io.Writer
	json  bool
	began time.Time
}

func newEventWriter(out io.Writer, asJSON bool) *eventWriter {
	return &eventWriter{out: out, json: asJSON, began: time.Now()}
}

// tell prints one event: a name for programs with its fields, and a sentence for people.
func (n *eventWriter) tell(event string, fields map[string]any, format string, args ...any) {
	n.mu.Lock()
	defer n.mu.Unlock()
	at := time.Since(n.began)
	if !n.json {
		n.line(fmt.Sprintf("%7.2fs  %s", at.Seconds(), fmt.Sprintf(format, args...)))
		return
	}
	line := map[string]any{"event": event, "at_ms": at.Milliseconds()}
	for k, v := range fields {
		line[k] = v
	}
	raw, err := json.Marshal(line)
	if err != nil {
		raw = []byte(fmt.Sprintf("{%q:%q}", "event", event))
	}
	n.line(string(raw))
}

// page names the web page of the first operator.
func (n *eventWriter) page(url string) {
	n.tell("page", map[string]any{"url": url}, "open %s in a browser: in a few seconds it shows this network", url)
}

// line writes; when nobody reads any more there is nobody to tell.
func (n *eventWriter) line(text string) { _, _ = fmt.Fprintln(n.out, text) }
