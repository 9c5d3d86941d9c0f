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
	"golang.org/x/time/rate"

	"github.com/espresso-avs/espresso/core/types"
)

// Protocol is a kind of request: a name and the limits that both sides hold each other to.
type Protocol struct {
	Name        string
	MaxRequest  int
	MaxResponse int
	Timeout     time.Duration // of the whole exchange
	Concurrent  int           // served at once, for everybody together; shared fairly when that is too few
	PerPeer     int           // served at once for one peer
	Rate        int           // per second from one peer; the burst is one second's worth
	Public      bool          // also for peers outside the committees, when Config.Public
}

// Caller is who asks.
type Caller struct {
	Operator types.Address // zero: outside the committees
	Peer     string        // libp2p identity
}

// Serve answers a request; it owns the request's bytes. ErrNotFound is passed on as such, any other error as a short
// text.
type Serve func(ctx context.Context, from Caller, request []byte) ([]byte, error)

var (
	// ErrNotFound: the peer does not have it.
	ErrNotFound = errors.New("the peer does not have it")
	// ErrBusy: the peer serves too many requests; ask another one, or later.
	ErrBusy = errors.New("the peer is busy")
	// ErrNoPeer: no admitted connection to that operator.
	ErrNoPeer = errors.New("the operator is not connected")
	// ErrRefused: the peer answered with a text of its own.
	ErrRefused = errors.New("the peer refused")
)

const (
	statusOK       = 0
	statusNotFound = 1
	statusBusy     = 2
	statusRefused  = 3
	maxText        = 256
)

// client counts what one peer asks for.
type client struct {
	mu    sync.Mutex
	open  map[string]int
	rates map[string]*rate.Limiter
}

func newClient() *client { return &client{open: map[string]int{}, rates: map[string]*rate.Limiter{}} }

// enter admits one more request of a peer, or says why not.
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

// Handle serves a protocol. It is called before Run.
func (n *Network) Handle(p Protocol, serve Serve) {
	places := &requestSlots{limit: p.Concurrent}
	n.handle("request/"+p.Name, func(ctx context.Context, stream network.Stream) {
		s := &servedStream{Stream: stream, offers: n.offers}
		defer s.withdraw()
		for {
			status, err := n.answer(ctx, s, &p, places, serve)
			n.metrics.served(p.Name, status)
			if err != nil {
				n.cfg.Log.Debug().Err(err).Str("protocol", p.Name).Stringer("peer", s.Conn().RemotePeer()).
					Msg("request")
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

// answer serves one request; status is a metric label.
func (n *Network) answer(ctx context.Context, s *servedStream, p *Protocol, places *requestSlots,
	serve Serve) (status string, err error) {
	ctx, cancel := context.WithTimeout(ctx, p.Timeout)
	defer cancel()
	if deadline, ok := ctx.Deadline(); ok {
		if err := s.SetDeadline(deadline); err != nil {
			return "broken", err
		}
	}
	from, who, reason := n.caller(s.Conn().RemotePeer(), p)
	if reason != "" {
		return string(reason), writeAnswer(s, statusRefused, []byte(reason))
	}
	if reason := who.enter(p); reason != "" {
		return string(reason), writeAnswer(s, statusBusy, []byte(reason))
	}
	defer who.leave(p)
	place := places.acquire(who, cancel)
	if place == nil {
		return string(ReasonBusy), writeAnswer(s, statusBusy, []byte(ReasonBusy))
	}
	defer places.release(place)
	stop := context.AfterFunc(ctx, func() { reset(s) }) // reading and writing end with the place
	defer stop()
	request, err := readBody(s, p.MaxRequest)
	if err != nil {
		return "broken", fmt.Errorf("read request: %w", err)
	}
	places.setWorking(place, true)
	response, err := serve(ctx, from, request)
	places.setWorking(place, false)
	switch {
	case errors.Is(err, ErrNotFound):
		return "not_found", writeAnswer(s, statusNotFound, nil)
	case err == nil && len(response) > p.MaxResponse:
		err = fmt.Errorf("response of %d bytes, limit %d", len(response), p.MaxResponse)
	}
	if err != nil {
		text := err.Error()
		return "refused", writeAnswer(s, statusRefused, []byte(text[:min(len(text), maxText)]))
	}
	if from.Operator == (types.Address{}) {
		return "ok", writeAnswer(s, statusOK, response)
	}
	return "ok", writeAnswer(s, statusOK, response, s.offer()...)
}

// caller finds the account of a peer, or the reason not to serve it.
func (n *Network) caller(id peer.ID, p *Protocol) (Caller, *client, Reason) {
	if l := n.linkOf(id); l != nil {
		return Caller{l.operator, id.String()}, l.requests, ""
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

// allowClient keeps a connection outside the committees when there is room for it.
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

// Request asks one operator and waits for its answer: ErrNoPeer, ErrNotFound, ErrBusy, ErrRefused, or what the
// connection says.
func (n *Network) Request(ctx context.Context, to types.Address, p Protocol, request []byte) ([]byte, error) {
	n.mu.Lock()
	l := n.operators[to]
	n.mu.Unlock()
	if l == nil {
		return nil, fmt.Errorf("request %s from %s: %w", p.Name, to, ErrNoPeer)
	}
	ctx, cancel := context.WithTimeout(ctx, p.Timeout)
	defer cancel()
	response, err := n.ask(ctx, l, &p, request)
	n.metrics.asked(p.Name, err)
	if err != nil {
		return nil, fmt.Errorf("request %s from %s: %w", p.Name, to, err)
	}
	return response, nil
}

func (n *Network) ask(ctx context.Context, l *link, p *Protocol, request []byte) ([]byte, error) {
	if len(request) > p.MaxRequest {
		return nil, fmt.Errorf("request of %d bytes, limit %d", len(request), p.MaxRequest)
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	s, named, err := n.requestStream(ctx, l, p)
	if err != nil {
		return nil, err
	}
	stop := context.AfterFunc(ctx, func() { reset(s) })
	deadline, _ := ctx.Deadline()
	var answer []byte
	if err = s.SetDeadline(deadline); err == nil {
		answer, err = exchange(s, named, request, p.MaxResponse)
	}
	offered := err == nil && readOffer(s)
	if !stop() || !offered || !n.idle.keep(idleKey{l, p.Name}, s) {
		reset(s) // after a whole answer there is nothing left to lose
	}
	return answer, err
}

// requestStream is an idle stream or a new one, and the way to talk on it.
func (n *Network) requestStream(ctx context.Context, l *link, p *Protocol) (network.Stream, io.ReadWriter, error) {
	if s := n.idle.take(idleKey{l, p.Name}); s != nil {
		return s, s, nil
	}
	s, err := l.conn.NewStream(ctx)
	if err != nil {
		return nil, nil, fmt.Errorf("open stream: %w", err)
	}
	id := protocolID(n.separator, "request/"+p.Name)
	if err := s.SetProtocol(id); err != nil {
		reset(s)
		return nil, nil, fmt.Errorf("name the protocol: %w", err)
	}
	return s, multistream.NewMSSelect(s, id), nil // the protocol's name goes with the request: one round trip, not two
}

// exchange listens while it sends: a peer that refuses reads nothing, and a request beyond the stream's window would
// wait for its timeout.
func exchange(s network.Stream, named io.ReadWriter, request []byte, limit int) ([]byte, error) {
	sent := make(chan error, 1)
	go func() { sent <- writeFrames(named, nil, [][]byte{request}) }()
	answer, err := readAnswer(named, limit)
	if err != nil {
		reset(s)
	}
	failed := <-sent // only now the request is the caller's again
	if err == nil && failed != nil {
		return nil, fmt.Errorf("send: %w", failed)
	}
	return answer, err
}

func writeAnswer(s io.Writer, status byte, body []byte, behind ...byte) error {
	parts := [][]byte{binary.BigEndian.AppendUint32([]byte{status}, uint32(len(body))), body, behind}
	if len(body) <= writeBatch/2 {
		parts = [][]byte{slices.Concat(parts...)}
	}
	for _, part := range parts {
		if len(part) == 0 {
			continue
		}
		if _, err := s.Write(part); err != nil {
			return fmt.Errorf("send answer: %w", err)
		}
	}
	return nil
}

func readAnswer(r io.Reader, limit int) ([]byte, error) {
	var status [1]byte
	if _, err := io.ReadFull(r, status[:]); err != nil {
		return nil, fmt.Errorf("read answer: %w", err)
	}
	if status[0] != statusOK {
		limit = maxText
	}
	body, err := readBody(r, limit)
	if err != nil {
		return nil, fmt.Errorf("read answer: %w", err)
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
		return nil, offence(ReasonHello, "answer with status %d", status[0])
	}
}

// readBody reads a length and that many bytes; an empty body is fine here.
func readBody(r io.Reader, limit int) ([]byte, error) {
	var head [frameHeader]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return nil, err
	}
	n := binary.BigEndian.Uint32(head[:])
	if uint64(n) > uint64(limit) {
		return nil, offence(ReasonOversize, "%d bytes, limit %d", n, limit)
	}
	return readGrowing(r, int(n))
}
