package httpx

import (
	"errors"
	"io"
	"net/http"
	"time"
)

// ProgressPart is the number of bytes that a client must transfer within the timeout of BoundSilence. It is large
// because socket buffers report progress in steps of about this size, and so that a client cannot hold a connection by
// trickling bytes.
const ProgressPart = 1 << 20

// BoundSilence disconnects clients whose transfer stalls. A client gets the duration silence for each MiB of the
// request body and of the response, so a slow client can complete a transfer of any size. The server's ReadTimeout and
// WriteTimeout apply until the first byte.
func BoundSilence(next http.Handler, silence time.Duration) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		control := http.NewResponseController(w)
		if r.Body != nil && r.Body != http.NoBody {
			// The server needs its own body back. It would otherwise wait for the body of a rejected request, which a
			// client that expects "100 Continue" never sends.
			defer func(body io.ReadCloser) { r.Body = body }(r.Body)
			r.Body = &progressBody{ReadCloser: r.Body, control: control, silence: silence}
		} else if setDeadline(control.SetReadDeadline, time.Time{}) != nil {
			return // the connection is closed
		}
		out := &progressWriter{w, control, silence}
		next.ServeHTTP(out, r)
		_ = out.renew() // covers the server's final flush, and fails if the client has left
	})
}

// setDeadline calls set, and ignores the error of a writer that does not support deadlines, such as a test recorder.
func setDeadline(set func(time.Time) error, t time.Time) error {
	if err := set(t); err != nil && !errors.Is(err, http.ErrNotSupported) {
		return err
	}
	return nil
}

// progressBody renews the read deadline for each ProgressPart of a request body. It clears the deadline at the end,
// because the server keeps reading to detect a disconnect, and would mistake a timeout for one.
type progressBody struct {
	io.ReadCloser
	control *http.ResponseController
	silence time.Duration
	left    int // bytes until the next renewal
}

// Read implements io.Reader.
func (b *progressBody) Read(p []byte) (int, error) {
	if b.left <= 0 {
		if err := setDeadline(b.control.SetReadDeadline, time.Now().Add(b.silence)); err != nil {
			return 0, err
		}
		b.left = ProgressPart
	}
	n, err := b.ReadCloser.Read(p)
	b.left -= n
	if errors.Is(err, io.EOF) {
		if gone := setDeadline(b.control.SetReadDeadline, time.Time{}); gone != nil {
			return n, gone
		}
	}
	return n, err
}

// progressWriter renews the write deadline for each ProgressPart of a response.
type progressWriter struct {
	http.ResponseWriter
	control *http.ResponseController
	silence time.Duration
}

func (w *progressWriter) renew() error {
	return setDeadline(w.control.SetWriteDeadline, time.Now().Add(w.silence))
}

// Write implements io.Writer.
func (w *progressWriter) Write(p []byte) (int, error) {
	written := 0
	for {
		if err := w.renew(); err != nil {
			return written, err
		}
		n, err := w.ResponseWriter.Write(p[written:min(len(p), written+ProgressPart)])
		written += n
		if err != nil || written == len(p) {
			return written, err
		}
	}
}

// FlushError renews the deadline and flushes. It is called by http.ResponseController.
func (w *progressWriter) FlushError() error {
	if err := w.renew(); err != nil {
		return err
	}
	return w.control.Flush()
}

// Unwrap lets http.ResponseController reach the connection.
func (w *progressWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
