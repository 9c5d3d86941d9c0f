package p2p

import (
	"context"
	"io"
	"time"

	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

// urgentRequest is the size up to which requests and responses do not wait for the pacer.
const urgentRequest = 4 << 10

// writerFunc adapts a function to io.Writer.
type writerFunc func([]byte) (int, error)

// Write implements io.Writer.
func (f writerFunc) Write(b []byte) (int, error) { return f(b) }

// urgentWriter returns a writer to l's operator whose data never waits for the pacer.
func (n *Network) urgentWriter(l *link, w io.Writer) io.Writer {
	return writerFunc(func(b []byte) (int, error) {
		if n.usesUplink(l) {
			n.pacer.countUrgent(len(b))
		}
		return w.Write(b)
	})
}

// bulkWriter returns a writer to l's operator that waits for its class's turn until ctx ends. If delayed is not nil,
// it is called with the duration of every wait.
func (n *Network) bulkWriter(ctx context.Context, l *link, class capacity.Class, w io.Writer,
	delayed func(time.Duration) error) io.Writer {
	return writerFunc(func(b []byte) (done int, err error) {
		if !n.usesUplink(l) {
			return w.Write(b)
		}
		for done < len(b) {
			size, waited, err := n.pacer.await(ctx, class, len(b)-done)
			if err == nil && waited > 0 && delayed != nil {
				err = delayed(waited)
			}
			if err != nil {
				return done, err
			}
			size, err = w.Write(b[done : done+size])
			if done += size; err != nil {
				return done, err
			}
		}
		return done, nil
	})
}

// requestWriter returns the writer for a request or a response of the given size. The link is nil for a peer that is
// not an operator.
func (n *Network) requestWriter(ctx context.Context, l *link, p *Protocol, w io.Writer, size int) io.Writer {
	if size <= urgentBackground || p.Turn == 0 && size <= urgentRequest {
		return n.urgentWriter(l, w)
	}
	return n.bulkWriter(ctx, l, capacity.Class(p.Turn), w, nil)
}

// usesUplink reports whether data for a peer counts toward the upload limit. Data for a peer on the same machine only
// counts if the limit was configured.
func (n *Network) usesUplink(l *link) bool { return n.cfg.Uplink > 0 || l == nil || !l.isLocal() }
