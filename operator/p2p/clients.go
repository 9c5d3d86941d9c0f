package p2p

import (
	"context"
	"io"
	"net/netip"
	"slices"

	manet "github.com/multiformats/go-multiaddr/net"

	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

// ClientWriter returns a writer for bulk data that goes to a client of the API, and that can wait. The data takes its
// turn with the reads of blobs. On an unmeasured uplink, it takes turns with the chain's data instead, so that it
// measures the link and does not slow the chain to a guess. Data for a nearby client does not wait.
func (n *Network) ClientWriter(ctx context.Context, client netip.Addr, w io.Writer) io.Writer {
	if n.isNearby(client.Unmap()) {
		return w
	}
	return writerFunc(func(b []byte) (done int, err error) {
		for size := 0; done < len(b) && err == nil; done += size {
			class := capacity.BlobReads
			if n.Uplink() == 0 {
				class = capacity.Chain
			}
			size, err = n.bulkWriter(ctx, nil, class, w, nil).Write(b[done:min(len(b), done+maxChunk)])
		}
		return done, err
	})
}

// isNearby reports whether data for an address probably does not use the uplink. That includes a private address,
// unless this node also reaches an operator on another machine through one.
func (n *Network) isNearby(a netip.Addr) bool {
	return a.IsLoopback() || (a.IsPrivate() || a.IsLinkLocalUnicast()) &&
		!slices.ContainsFunc(n.activeLinks(), func(l *link) bool {
			return !l.loopback && manet.IsPrivateAddr(l.conn.RemoteMultiaddr())
		})
}
