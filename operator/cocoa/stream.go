package cocoa

import (
	"errors"
	"net/http"
	"time"

	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// stream handles GET /v1/stream, the push stream, which is one long chunked response and requires a session. Frames are
// sent immediately, and heartbeats show that the connection is alive. A subscriber that reads below the minimum speed
// is disconnected.
func (s *Server) stream(w http.ResponseWriter, r *http.Request) {
	acct, ref := writer(r)
	if ref != nil {
		s.writeError(w, ref)
		return
	}
	out := &deadlineWriter{w: w, control: http.NewResponseController(w), time: &s.cfg.Time}
	if err := out.control.SetReadDeadline(time.Time{}); err != nil && !errors.Is(err, http.ErrNotSupported) {
		s.writeError(w, internalError(err))
		return
	}
	sub := s.hub.subscribe(acct.operator)
	defer s.hub.unsubscribe(acct.operator, sub)
	h := w.Header()
	h.Set("Content-Type", wire.MediaType)
	h.Set("Cache-Control", "no-store")
	h.Set("X-Accel-Buffering", "no") // disables buffering in nginx
	if out.write([]byte{wire.Version}) != nil || out.flush() != nil {
		return
	}
	beat := time.NewTicker(s.cfg.Time.Beat)
	defer beat.Stop()
	for {
		var err error
		if frame := sub.next(); frame != nil {
			if err = out.write(frame); err == nil {
				s.metrics.pushedBytes.Add(float64(len(frame)))
				continue
			}
		}
		if err != nil || out.flush() != nil {
			return
		}
		select {
		case <-r.Context().Done():
			return
		case <-sub.gone:
			return
		case <-sub.wake:
		case <-beat.C:
			if out.write(wire.AppendFrame(nil, wire.KindHeartbeat, nil)) != nil {
				return
			}
		}
	}
}

// deadlineWriter sets a write deadline that depends on the size of each write.
type deadlineWriter struct {
	w       http.ResponseWriter
	control *http.ResponseController
	time    *Time
}

func (d *deadlineWriter) deadline(n int) error {
	err := d.control.SetWriteDeadline(time.Now().Add(d.time.timeout(int64(n)))) // socket deadlines use the real clock
	if errors.Is(err, http.ErrNotSupported) {
		return nil
	}
	return err
}

func (d *deadlineWriter) write(b []byte) error {
	if err := d.deadline(len(b)); err != nil {
		return err
	}
	_, err := d.w.Write(b)
	return err
}

func (d *deadlineWriter) flush() error {
	if err := d.deadline(0); err != nil {
		return err
	}
	return d.control.Flush()
}
