package httpx

import (
	"context"
	"errors"
	"net"
	"net/http"
	"sync"
)

// maxHeaderLines limits the fields of a request's header. A parsed field takes about 100 bytes however short it is, so
// the limit on a header's size alone would let each connection hold 400 KiB.
const maxHeaderLines = 128

var errHeaderLines = errors.New("the header has too many lines")

// headerLines counts the lines of the header that a connection is receiving. A handler cannot do that, because it is
// not called until the header is complete.
type headerLines struct {
	mu     sync.Mutex // guards the fields below
	inBody bool
	lines  int
	filled bool // the current line is not empty
}

func (h *headerLines) reset(inBody bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.inBody, h.lines, h.filled = inBody, 0, false
}

// admit counts the lines in p. It returns how many bytes of p are within the limit.
func (h *headerLines) admit(p []byte) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	for i := 0; i < len(p) && !h.inBody; i++ {
		if h.lines > maxHeaderLines {
			return i
		}
		if p[i] == '\n' {
			// Empty lines before a request do not end its header.
			if h.filled {
				h.lines++
			}
			h.inBody, h.filled = !h.filled && h.lines > 0, false
		} else if p[i] != '\r' {
			h.filled = true
		}
	}
	return len(p)
}

func (h *headerLines) isExceeded() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.lines > maxHeaderLines
}

type headerLinesKey struct{}

// limitHeaderLines makes the server's counted connections apply maxHeaderLines to every request.
func limitHeaderLines(server *http.Server) {
	server.ConnContext = func(ctx context.Context, c net.Conn) context.Context {
		if counted, ok := c.(*countedConn); ok {
			counted.header = &headerLines{}
			return context.WithValue(ctx, headerLinesKey{}, counted.header)
		}
		return ctx
	}
	server.ConnState = func(c net.Conn, state http.ConnState) {
		if counted, ok := c.(*countedConn); ok && state == http.StateIdle {
			counted.header.reset(false)
		}
	}
	next := server.Handler
	server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if header, ok := r.Context().Value(headerLinesKey{}).(*headerLines); ok {
			header.reset(true) // The header of a pipelined request may have arrived with the previous request.
		}
		next.ServeHTTP(w, r)
	})
}
