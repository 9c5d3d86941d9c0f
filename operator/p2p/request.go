package p2p

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multistream"
	"golang.org/x/sync/semaphore"
	"golang.org/x/time/rate"

	"github.com/espresso-avs/espresso/core/types"
)

// Protocol defines a type of request, with the limits that both sides enforce.
type Protocol struct {
	Name        string
	MaxRequest  int
	MaxResponse int
	Timeout     time.Duration // The timeout of the exchange. It grows up to eightfold while data is transferred.
	Concurrent  int           // The concurrent requests from all peers, which are shared fairly.
	PerPeer     int           // The concurrent requests from one peer.
	Rate        int           // The requests per second from one peer, with a burst of one second.
	Public      bool          // Whether non-members may use it, if Config.Public is set.
	Turn        Turn          // The turn at the pacer that its data shares. If it is 0, each request has its own.
}

// Caller identifies the sender of a request.
type Caller struct {
	Operator types.Address // Zero if the peer is not an admitted operator.
	Peer     string        // The libp2p peer ID.
}

// Serve handles a request, and may keep its bytes. The caller receives ErrNotFound unchanged, and any other error as
// ErrRefused with the truncated message.
type Serve func(ctx context.Context, from Caller, request []byte) ([]byte, error)

var (
	// ErrNotFound means that the peer does not have the requested data.
	ErrNotFound = errors.New("not found on the peer")
	// ErrBusy means that the peer is serving too many requests. Retry later, or try another peer.
	ErrBusy = errors.New("the peer is busy")
	// ErrNoPeer means that there is no admitted connection to the operator.
	ErrNoPeer = errors.New("the operator is not connected")
	// ErrRefused means that the peer responded with an error message.
	ErrRefused = errors.New("the peer rejected the request")
)

const (
	statusOK       = 0
	statusNotFound = 1
	statusBusy     = 2
	statusRefused  = 3
	maxText        = 256
)

// client tracks the open requests, the request rates and the memory of one peer.
type client struct {
	mu     sync.Mutex
	open   map[string]int
	rates  map[string]*rate.Limiter
	memory map[string]*semaphore.Weighted
}

func newClient() *client {
	return &client{open: map[string]int{}, rates: map[string]*rate.Limiter{}, memory: map[string]*semaphore.Weighted{}}
}

// enter counts a new request from the peer. It returns "" if the request is allowed, and the reason otherwise.
func (c *client) enter(p *Protocol) Reason {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.rates[p.Name] == nil {
		c.rates[p.Name] = rate.NewLimiter(rate.Limit(p.Rate), p.Rate)
	}
	switch {
	case c.open[p.Name] >= p.PerPeer:
		return ReasonBusy
	case !c.rates[p.Name].Allow():
		return ReasonRate
	}
	c.open[p.Name]++
	return ""
}

func (c *client) leave(p *Protocol) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.open[p.Name]--
}

// Handle registers the handler for a protocol. It must be called before Run.
func (n *Network) Handle(p Protocol, serve Serve) {
	n.HandleSized(p, Sizes{}, serve)
}

// HandleSized is like Handle, but also limits the memory that each peer can occupy.
func (n *Network) HandleSized(p Protocol, sizes Sizes, serve Serve) {
	slots := &requestSlots{limit: p.Concurrent}
	serve = n.cfg.interceptRequests(p.Name, serve)
	n.handle("request/"+p.Name, func(ctx context.Context, stream network.Stream) {
		s := &servedStream{Stream: stream, offers: n.offers}
		defer s.withdraw()
		for {
			status, err := n.answer(ctx, s, &p, sizes, slots, serve)
			n.metrics.served(p.Name, status)
			if err != nil {
				n.cfg.Log.Debug().Err(err).Str("protocol", p.Name).Stringer("peer", s.Conn().RemotePeer()).
					Msg("failed to serve request")
				reset(s)
				return
			}
			if status != "ok" || !s.offered || !s.awaitRequest(ctx, p.Timeout) {
				closeStream(s)
				return
			}
		}
	})
}

// answer serves one request, and returns its status for the metrics.
func (n *Network) answer(ctx context.Context, s *servedStream, p *Protocol, sizes Sizes, slots *requestSlots,
	serve Serve) (status string, err error) {
	ctx, progress, cancel := startTransfer(ctx, p.Timeout)
	defer cancel()
	if deadline, ok := ctx.Deadline(); ok {
		if err := s.SetDeadline(deadline); err != nil {
			return "broken", err
		}
	}
	from, who, reason := n.caller(s.Conn().RemotePeer(), p)
	if reason != "" {
		return string(reason), writeResponse(s, statusRefused, []byte(reason))
	}
	if reason := who.enter(p); reason != "" {
		return string(reason), writeResponse(s, statusBusy, []byte(reason))
	}
	defer who.leave(p)
	if l := n.linkOf(s.Conn().RemotePeer()); l != nil && p.Name != protoProbe.Name {
		l.usage.serving.Add(1)
		defer n.endRequest(l, &l.usage.serving)
	}
	place := slots.acquire(who, cancel)
	if place == nil {
		return string(ReasonBusy), writeResponse(s, statusBusy, []byte(ReasonBusy))
	}
	defer slots.release(place)
	// Abort any read or write if another request displaces this one.
	stop := context.AfterFunc(ctx, func() { reset(s) })
	defer stop()
	request, release, err := who.readRequest(ctx, transferStream{s, progress}, p, sizes)
	defer release()
	if err != nil {
		return "broken", fmt.Errorf("read request: %w", err)
	}
	slots.setWorking(place, true)
	working, done := context.WithTimeout(ctx, p.Timeout)
	response, err := serve(working, from, request)
	done()
	slots.setWorking(place, false)
	switch {
	case errors.Is(err, ErrNotFound):
		return "not_found", writeResponse(s, statusNotFound, nil)
	case err == nil && len(response) > p.MaxResponse:
		err = fmt.Errorf("response of %d bytes, limit %d", len(response), p.MaxResponse)
	}
	if err != nil {
		text := err.Error()
		return "refused", writeResponse(s, statusRefused, []byte(text[:min(len(text), maxText)]))
	}
	w := n.requestWriter(ctx, n.linkOf(s.Conn().RemotePeer()), p, transferStream{s, progress}, len(response))
	n.metrics.responded(p.Name, len(response))
	if from.Operator == (types.Address{}) {
		return "ok", writeResponse(w, statusOK, response)
	}
	return "ok", writeResponse(w, statusOK, response, s.offer()...)
}

// caller returns a peer's identity and request accounting, or the reason for not serving it.
func (n *Network) caller(id peer.ID, p *Protocol) (Caller, *client, Reason) {
	if l := n.linkOf(id); l != nil {
		return Caller{l.operator, l.idText}, l.requests, ""
	}
	if !n.cfg.Public || !p.Public {
		return Caller{}, nil, ReasonNotPublic
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	c := n.clients[id]
	if c == nil {
		if len(n.clients) >= n.cfg.Limits.Clients {
			return Caller{}, nil, ReasonBusy
		}
		c = newClient()
		n.clients[id] = c
	}
	return Caller{Peer: id.String()}, c, ""
}

// allowClient reports whether a connection from a non-member may stay open, and registers it if so.
func (n *Network) allowClient(id peer.ID) bool {
	if !n.cfg.Public {
		return false
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.clients[id] == nil && len(n.clients) < n.cfg.Limits.Clients {
		n.clients[id] = newClient()
	}
	return n.clients[id] != nil
}

// Request sends a request to an operator and returns the response. It dials an operator that has a socket and is not
// kept connected (guests.go). It fails with ErrNoPeer, ErrNotFound, ErrBusy, ErrRefused or a connection error.
func (n *Network) Request(ctx context.Context, to types.Address, p Protocol, request []byte) ([]byte, error) {
	l, err := n.beginRequest(ctx, to)
	if err != nil {
		return nil, fmt.Errorf("request %s from %s: %w", p.Name, to, err)
	}
	defer n.endRequest(l, &l.usage.asking)
	response, err := n.roundTrip(ctx, l, &p, request)
	n.metrics.asked(p.Name, err)
	if err != nil {
		return nil, fmt.Errorf("request %s from %s: %w", p.Name, to, err)
	}
	return response, nil
}

func (n *Network) roundTrip(ctx context.Context, l *link, p *Protocol, request []byte) ([]byte, error) {
	if len(request) > p.MaxRequest {
		return nil, fmt.Errorf("request of %d bytes, limit %d", len(request), p.MaxRequest)
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	ctx, progress, cancel := startTransfer(ctx, p.Timeout)
	defer cancel()
	s, named, err := n.requestStream(ctx, l, p)
	if err != nil {
		return nil, err
	}
	stop := context.AfterFunc(ctx, func() { reset(s) })
	deadline, _ := ctx.Deadline()
	var answer []byte
	began := time.Now()
	opened, _ := l.streams.counts()
	if err = s.SetDeadline(deadline); err == nil {
		named = transferStream{named, progress}
		answer, err = exchange(s, named, n.requestWriter(ctx, l, p, named, len(request)), request, p.MaxResponse)
	}
	if err == nil || ctx.Err() == nil && !isTimeout(err) {
		l.streams.confirm(opened)
	}
	if err == nil {
		l.noteRoundTrip(time.Since(began))
	} else if ctx.Err() != nil {
		err = fmt.Errorf("%w: %w", context.Cause(ctx), err)
	}
	offered := err == nil && readOffer(s)
	if !stop() || !offered || !n.idle.keep(idleKey{l, p.Name}, s) {
		reset(s) // This is safe, because the request and its response are complete.
	}
	return answer, err
}

// requestStream returns an idle or new stream, and the reader and writer to use on it.
func (n *Network) requestStream(ctx context.Context, l *link, p *Protocol) (network.Stream, io.ReadWriter, error) {
	if s := n.idle.take(idleKey{l, p.Name}); s != nil {
		return s, s, nil
	}
	if err := n.awaitNewStream(ctx, l, p); err != nil {
		return nil, nil, fmt.Errorf("open stream: %w", err)
	}
	s, err := l.conn.NewStream(ctx)
	if err != nil {
		return nil, nil, fmt.Errorf("open stream: %w", err)
	}
	id := protocolID(n.separator, "request/"+p.Name)
	if err := s.SetProtocol(id); err != nil {
		reset(s)
		return nil, nil, fmt.Errorf("set stream protocol: %w", err)
	}
	return s, multistream.NewMSSelect(s, id), nil // Sending the protocol ID with the request saves a round trip.
}

// exchange reads the response while it writes the request. A peer that rejects a request does not read it, so a request
// larger than the stream's window would otherwise block until the timeout.
func exchange(s network.Stream, r io.Reader, w io.Writer, request []byte, limit int) ([]byte, error) {
	sent := make(chan error, 1)
	go func() { sent <- writeFrames(w, nil, [][]byte{request}) }()
	answer, err := readResponse(r, limit)
	if err != nil {
		reset(s)
	}
	failed := <-sent // The caller may only reuse the request after the write has ended.
	if err == nil && failed != nil {
		return nil, fmt.Errorf("send: %w", failed)
	}
	return answer, err
}

func writeResponse(s io.Writer, status byte, body []byte, trailer ...byte) error {
	parts := [][]byte{binary.BigEndian.AppendUint32([]byte{status}, uint32(len(body))), body, trailer}
	if len(body) <= writeBatch/2 {
		parts = [][]byte{slices.Concat(parts...)}
	}
	for _, part := range parts {
		if len(part) == 0 {
			continue
		}
		if _, err := s.Write(part); err != nil {
			return fmt.Errorf("send response: %w", err)
		}
	}
	return nil
}

func readResponse(r io.Reader, limit int) ([]byte, error) {
	var status [1]byte
	if _, err := io.ReadFull(r, status[:]); err != nil {
		return nil, fmt.Errorf("read response: %w", err)
	}
	if status[0] != statusOK {
		limit = maxText
	}
	body, err := readBody(r, limit)
	if err != nil {
		return nil, fmt.Errorf("read response: %w", err)
	}
	switch status[0] {
	case statusOK:
		return body, nil
	case statusNotFound:
		return nil, ErrNotFound
	case statusBusy:
		return nil, fmt.Errorf("%w: %q", ErrBusy, body)
	case statusRefused:
		return nil, fmt.Errorf("%w: %q", ErrRefused, body)
	default:
		return nil, offense(ReasonHello, "response with unknown status %d", status[0])
	}
}

// readBody reads a length-prefixed body, which may be empty.
func readBody(r io.Reader, limit int) ([]byte, error) {
	n, err := readLength(r, limit)
	if err != nil {
		return nil, err
	}
	return readGrowing(r, n)
}

// readLength reads the length of a body, and fails if it exceeds limit.
func readLength(r io.Reader, limit int) (int, error) {
	var head [frameHeader]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return 0, err
	}
	n := binary.BigEndian.Uint32(head[:])
	if uint64(n) > uint64(limit) {
		return 0, offense(ReasonOversize, "%d bytes, limit %d", n, limit)
	}
	return int(n), nil
}
