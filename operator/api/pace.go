package api

import (
	"context"
	"io"
	"net/http"
	"net/netip"
	"strconv"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

const (
	// historyAge is the age at which a block is history, whose reader can wait.
	historyAge = 30 * time.Second
	// unpacedBytes is the part of each response that never waits. It fits a header or a checkpoint.
	unpacedBytes = 4 << 10
)

// PaceHistory sends large responses about old blocks through the writers that pace returns. A client that downloads the
// history would otherwise fill a home uplink, and delay the newest blocks. Call it before Serve.
func (s *Server) PaceHistory(pace func(ctx context.Context, client netip.Addr, w io.Writer) io.Writer) {
	s.pace = pace
}

// withPacing applies PaceHistory to a handler that is not a stream.
func (s *Server) withPacing(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if s.pace != nil && r.PathValue("height")+r.PathValue("from") != "" {
			w = &pacedResponse{ResponseWriter: w, choose: func(body io.Writer) io.Writer { return s.bodyFor(r, body) }}
		}
		next(w, r)
	}
}

// bodyFor returns the paced writer if the first block in the request's path is old, and w otherwise.
func (s *Server) bodyFor(r *http.Request, w io.Writer) io.Writer {
	client, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil {
		return w
	}
	height, err := strconv.ParseUint(r.PathValue("height")+r.PathValue("from"), 10, 64)
	if err != nil {
		return w
	}
	first, err := s.node.Block(r.Context(), types.Height(height))
	if err != nil || s.now().Sub(time.UnixMilli(int64(first.Header.TimestampMs))) < historyAge {
		return w
	}
	return s.pace(r.Context(), client.Addr(), w)
}

// pacedResponse chooses the writer for its body once that exceeds unpacedBytes.
type pacedResponse struct {
	http.ResponseWriter
	choose  func(io.Writer) io.Writer
	body    io.Writer
	written int
}

// Write implements io.Writer.
func (p *pacedResponse) Write(b []byte) (int, error) {
	if p.written += len(b); p.written <= unpacedBytes {
		return p.ResponseWriter.Write(b)
	}
	if p.body == nil {
		p.body = p.choose(p.ResponseWriter)
	}
	return p.body.Write(b)
}

// Unwrap lets http.ResponseController reach the connection.
func (p *pacedResponse) Unwrap() http.ResponseWriter { return p.ResponseWriter }
