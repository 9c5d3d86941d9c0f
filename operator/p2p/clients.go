package p2p

import (
	"context"
	"io"
	"net/netip"
	"slices"

	manet "github.com/multiformats/go-multiaddr/net"

	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

// ClientWriter returns a writer for bulk data that goes to a client of the API, and that can wait. All such writers
// together count as one writer of class BlobReads, so that clients cannot starve peers. Data for a nearby client does
// not wait.
func (n *Network) ClientWriter(ctx context.Context, client netip.Addr, w io.Writer) io.Writer {
	if n.isNearby(client.Unmap()) {
		return w
	}
	return writerFunc(func(b []byte) (done int, err error) {
		for size := 0; done < len(b) && err == nil; done += size {
			if size, err = n.awaitClientTurn(ctx, len(b)-done); err == nil {
				size, err = w.Write(b[done : done+size])
			}
		}
		return done, err
	})
}

// awaitClientTurn waits until the next chunk for a client may be sent, and returns its size. On an unmeasured uplink,
// it uses class Chain, because any other class would limit the chain to the speedGuess.
func (n *Network) awaitClientTurn(ctx context.Context, want int) (int, error) {
	select {
	case n.clientTurn <- struct{}{}:
		defer func() { <-n.clientTurn }()
	case <-ctx.Done():
		return 0, ctx.Err()
	}
	class := capacity.BlobReads
	if n.Uplink() == 0 {
		class = capacity.Chain
	}
	size, _, err := n.pacer.await(ctx, class, want)
	return size, err
}

// isNearby reports whether data for an address probably does not use the uplink. That includes a private address,
// unless this node also reaches an operator on another machine through one.
func (n *Network) isNearby(a netip.Addr) bool {
	return a.IsLoopback() || (a.IsPrivate() || a.IsLinkLocalUnicast()) &&
		!slices.ContainsFunc(n.activeLinks(), func(l *link) bool {
			return !l.loopback && manet.IsPrivateAddr(l.conn.RemoteMultiaddr())
		})
}
