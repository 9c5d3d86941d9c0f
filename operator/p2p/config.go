package p2p

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/types"
)

// Class separates frames that must not delay each other. Each class has its own stream, queue and rate limit. A full
// queue drops its oldest frame, which is the most likely to be outdated. The protocol recovers from drops, because
// timeouts are rebroadcast (Rule R4) and proposals and shares can be requested.
type Class uint8

// These are the frame classes.
const (
	ClassConsensus Class = 0 // Proposals, votes, timeouts and certificates.
	ClassBulk      Class = 1 // Proposals with erasure-coded payload shares.
	classGossip    Class = 2 // Messages sent with Publish.
	// ClassPiece carries erasure-coded pieces of transaction batches. It is the only class that waits for the upload
	// limit. Its stream is opened for the first frame, and its frames are dropped if the peer runs version 0.2.0 or
	// older.
	ClassPiece Class = 3
	// ClassBatch carries the signatures and certificates of batches, and the small batches and pieces that overtake
	// ClassPiece. Its stream is opened like that of ClassPiece.
	ClassBatch Class = 4

	classes    = 3 // The number of classes that every release serves, and that Limits configures.
	allClasses = 5
)

var classNames = [allClasses]string{"consensus", "bulk", "gossip", "piece", "batch"}

// String returns the name of the class, as used in protocol IDs and metric labels.
func (c Class) String() string {
	if int(c) < len(classNames) {
		return classNames[c]
	}
	return fmt.Sprintf("class %d", uint8(c))
}

// Signer signs the proofs with which this node authenticates to its peers. It is implemented by *vault.Vault.
type Signer interface {
	Sign(types.Statement) (types.Signature, error)
}

// Members decides which operators may connect.
type Members interface {
	// Self returns the epoch and the operator address with which this node authenticates. It returns false if no peer
	// would admit this node.
	Self() (epoch types.Epoch, operator types.Address, ok bool)
	// Verify returns nil if the operator may connect and sig is its signature of auth.
	Verify(operator types.Address, auth types.PeerAuth, sig types.Signature) error
}

// Handler processes a frame, and may keep body. An error means that no honest peer would have sent the frame. The peer
// is then disconnected and temporarily banned.
type Handler func(ctx context.Context, from types.Address, class Class, body []byte) error

// Config configures a Network. Limits that are zero take their default values.
type Config struct {
	Listen   []string       // Each is "host:port" or a multiaddr. Port 0 picks a free port. It may be empty.
	Announce []string       // The public addresses, if they differ from Listen.
	Identity crypto.PrivKey // The libp2p key, from LoadIdentity.
	Domain   types.Domain   // Part of every protocol ID, which separates chains and AVSs.
	Operator types.Address  // This node's address, which breaks ties between simultaneous dials.
	Name     string         // An optional display name that is announced to peers.
	Public   bool           // Whether to serve public requests to peers outside the committees.
	// Uplink is the speed of the node's uplink in bytes per second. If it is 0, the node estimates the speed.
	Uplink      int
	PortMapping bool   // Whether to ask the router to forward the port of the registered socket.
	Timing      Timing // Published to visitors, unless it is zero.

	Signer  Signer
	Members Members
	Handler Handler
	Topics  []Topic
	// Gossip receives each new message in the topics of SetGossipTopics, except this node's own. The from argument is
	// the neighbor that delivered it. If Gossip returns nil, the message is forwarded. ErrIgnore drops it, and any
	// other error also lowers the neighbor's score. It is called concurrently, and may block briefly. If it is nil, the
	// node does not run gossipsub.
	Gossip func(ctx context.Context, from types.Address, topic string, body []byte) error

	Limits  Limits
	Now     func() time.Time      // The clock for the expiry of handshake proofs. The default is time.Now.
	Log     zerolog.Logger        // Logs connections at debug level, and forced disconnects as warnings.
	Metrics prometheus.Registerer // May be nil.

	Simulation Simulation // Replaces TCP in tests and benchmarks. It is nil in a real node.
}

// Limits bounds the resources that a peer can make this node use. Zero selects the default. The arrays are indexed by
// class: consensus, bulk and gossip.
type Limits struct {
	Frame [classes]int // The maximum frame size in bytes.
	Queue [classes]int // The maximum number of frames queued for one peer.
	Bytes [classes]int // The maximum number of bytes queued for one peer.

	FrameRate [classes]int  // Frames per second from one peer, with a burst of one second.
	ByteRate  [classes]int  // Bytes per second from one peer, with a burst of one second or one frame.
	Throttle  time.Duration // How long a peer may stay at its rate limit before it is disconnected.

	Handshake time.Duration // The timeout for the whole authentication handshake.
	Stall     time.Duration // The timeout for a started frame, plus one second per MinSpeed bytes.
	MinSpeed  int           // The slowest accepted transfer rate, in bytes per second.
	Ban       time.Duration // How long a misbehaving peer is banned.
	Backoff   time.Duration // The first delay between dials, which doubles after each failure.
	BackoffTo time.Duration // The longest delay between dials.

	Clients int // The number of connections from non-members, if Config.Public is set.
	Visits  int // The number of reachability checks served per minute (see Visitor).
}

// DefaultLimits returns limits that suit 100 operators on data center links.
func DefaultLimits() Limits {
	return Limits{
		Frame:     [classes]int{types.MaxMessage, 32 << 20, maxGossip + 2*maxTopic},
		Queue:     [classes]int{4096, 64, 2 * maxRecent},
		Bytes:     [classes]int{8 << 20, 64 << 20, 8 << 20},
		FrameRate: [classes]int{20_000, 4_000, 2 * maxRecent},
		ByteRate:  [classes]int{32 << 20, 256 << 20, 8 << 20},
		Throttle:  3 * time.Second,
		Handshake: 10 * time.Second,
		Stall:     5 * time.Second,
		MinSpeed:  256 << 10,
		Ban:       30 * time.Second,
		Backoff:   200 * time.Millisecond,
		BackoffTo: 15 * time.Second,
		Clients:   256,
		Visits:    12,
	}
}

func (l Limits) withDefaults() Limits {
	d := DefaultLimits()
	for c := range classes {
		orDefault(&l.Frame[c], d.Frame[c])
		orDefault(&l.Queue[c], d.Queue[c])
		orDefault(&l.Bytes[c], d.Bytes[c])
		orDefault(&l.FrameRate[c], d.FrameRate[c])
		orDefault(&l.ByteRate[c], d.ByteRate[c])
	}
	orDefault(&l.Throttle, d.Throttle)
	orDefault(&l.Handshake, d.Handshake)
	orDefault(&l.Stall, d.Stall)
	orDefault(&l.MinSpeed, d.MinSpeed)
	orDefault(&l.Ban, d.Ban)
	orDefault(&l.Backoff, d.Backoff)
	orDefault(&l.BackoffTo, d.BackoffTo)
	orDefault(&l.Clients, d.Clients)
	orDefault(&l.Visits, d.Visits)
	return l
}

// classLimits holds the limits of one class. The fields have the same meaning as in Limits.
type classLimits struct{ frame, queue, bytes, frameRate, byteRate int }

// of returns the limits of a class.
func (l *Limits) of(c Class) classLimits {
	switch c {
	case ClassPiece:
		return classLimits{frame: 1<<20 + 128<<10, queue: 4096, bytes: 8 << 20, frameRate: 20_000, byteRate: 256 << 20}
	case ClassBatch:
		return classLimits{frame: 40 << 10, queue: 4096, bytes: 4 << 20, frameRate: 20_000, byteRate: 32 << 20}
	default:
		return classLimits{l.Frame[c], l.Queue[c], l.Bytes[c], l.FrameRate[c], l.ByteRate[c]}
	}
}

// forClass returns the limits with which frames of a class are read and written. A node sends pieces and shares to all
// operators at once, so each of them can arrive much more slowly than that node's uplink allows.
func (l Limits) forClass(c Class) *Limits {
	if c == ClassPiece || c == ClassBulk {
		l.MinSpeed = max(1, l.MinSpeed/64)
	}
	if c == ClassPiece {
		l.Stall *= 6
	}
	return &l
}

func orDefault[T int | time.Duration](v *T, def T) {
	if *v == 0 {
		*v = def
	}
}

// timeLimit returns how long the transfer of an n-byte message may take once it has started.
func (l *Limits) timeLimit(n int) time.Duration {
	return l.Stall + time.Duration(n)*time.Second/time.Duration(l.MinSpeed)
}

func (c *Config) validate() error {
	var errs []error
	if c.Uplink < 0 {
		errs = append(errs, errors.New("negative uplink speed"))
	}
	for name, missing := range map[string]bool{
		"identity": c.Identity == nil, "signer": c.Signer == nil, "members": c.Members == nil,
		"handler": c.Handler == nil,
	} {
		if missing {
			errs = append(errs, fmt.Errorf("no %s", name))
		}
	}
	for _, s := range append(append([]string(nil), c.Listen...), c.Announce...) {
		if _, err := ParseSocket(s); err != nil {
			errs = append(errs, err)
		}
	}
	for _, t := range c.Topics {
		if t.Name == "" || len(t.Name) > maxTopic || t.Validate == nil || t.MaxSize <= 0 || t.MaxSize > maxGossip {
			errs = append(errs, fmt.Errorf("topic %q: want a short name, a validator and a size of at most %d",
				t.Name, maxGossip))
		}
	}
	return errors.Join(errs...)
}
