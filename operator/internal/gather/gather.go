package gather

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// hopTimeout is the time that each hop adds to the timeout of a request. A hub therefore responds in time even if one
// of its leaves never does.
const hopTimeout = 3 * time.Second

// scope selects the signatures that a request is for. Its value is the number of hops that follow the request.
type scope uint8

const (
	scopeOwn scope = iota
	scopeGroups
	scopeAll
)

var (
	errOtherStatement = errors.New("this node signs a different statement")
	errNoHubs         = errors.New("the statement's epoch has no hubs")
	errWrongScope     = errors.New("this node's role cannot serve that scope")
)

// Config holds the settings and dependencies of a Service.
type Config struct {
	Name string // The name of the p2p protocol, which differs for each type of statement.
	// Separate is set if the signatures must not be added up, because they will be checked against a different stake
	// table. They are then only verified if two of them conflict.
	Separate bool
	Every    time.Duration // The minimum time between two rounds of requests.
	// Statement returns what this node is willing to sign now, and the epoch whose operators sign it.
	Statement func(context.Context) (types.Statement, types.Epoch, error)

	Self      types.Address
	Domain    types.Domain
	Sign      func(types.Statement) (types.Signature, error)
	Table     func(types.Epoch) (*committee.Committee, bool)
	Crypto    verify.Crypto
	Requester p2p.Requester
	Now       func() time.Time
}

// Service collects the signatures for one type of statement. It is safe for concurrent use.
type Service struct {
	cfg Config

	mu     sync.Mutex // Guards latest.
	latest *collection
}

// New returns a Service. The caller must pass the requests of its Protocol to Serve.
func New(cfg Config) *Service { return &Service{cfg: cfg} }

// Protocol returns the service's p2p protocol. A request is a scope and the digest of a statement. All peers of a hub
// may be waiting for the same round.
func (s *Service) Protocol() p2p.Protocol {
	return p2p.Protocol{Name: s.cfg.Name, MaxRequest: 1 + len(types.Hash{}), MaxResponse: maxBytes(types.MaxOperators),
		Timeout: 3 * hopTimeout, Concurrent: 1024, PerPeer: 3, Rate: 4}
}

// Serve handles a request of Protocol.
func (s *Service) Serve(ctx context.Context, _ p2p.Caller, request []byte) ([]byte, error) {
	r := types.NewReader(request)
	wanted, digest := scope(r.U8()), r.Hash()
	if err := r.Finish(); err != nil {
		return nil, err
	}
	statement, epoch, err := s.cfg.Statement(ctx)
	if err != nil {
		return nil, err
	}
	if s.cfg.Domain.Digest(statement) != digest {
		return nil, errOtherStatement
	}
	c, err := s.collectionOf(statement, epoch)
	if err != nil {
		return nil, err
	}
	if wanted > scopeAll || wanted > scopeOwn && !c.isHub || !c.isMember {
		return nil, errWrongScope
	}
	list, err := c.entries(ctx, wanted)
	return encode(list), err
}

// Sum returns the verified sum of the signatures on a statement. Config.Separate must not be set.
func (s *Service) Sum(ctx context.Context, statement types.Statement, epoch types.Epoch) (types.Part, error) {
	c, list, err := s.collect(ctx, statement, epoch)
	if err != nil || len(list) == 0 {
		return types.Part{}, err
	}
	sum, err := c.add(list)
	return types.Part{Signers: types.NewBitmap(sum.signers...), Sig: sum.sig}, err
}

// Each returns the signatures on a statement, which the caller must verify. Config.Separate must be set.
func (s *Service) Each(ctx context.Context, statement types.Statement,
	epoch types.Epoch) (map[types.Address]types.Signature, error) {
	c, list, err := s.collect(ctx, statement, epoch)
	out := make(map[types.Address]types.Signature, len(list))
	for _, e := range list {
		out[c.table.Operator(e.signers[0])] = e.sig
	}
	return out, err
}

func (s *Service) collect(ctx context.Context, statement types.Statement,
	epoch types.Epoch) (*collection, []entry, error) {
	c, err := s.collectionOf(statement, epoch)
	if err != nil {
		return nil, nil, err
	}
	list, err := c.entries(ctx, scopeAll)
	return c, list, err
}

// collectionOf returns the collection for a statement, which replaces that of any other statement or hubs.
func (s *Service) collectionOf(statement types.Statement, epoch types.Epoch) (*collection, error) {
	table, ok := s.cfg.Table(epoch)
	if !ok || table.Hubs() == nil {
		return nil, fmt.Errorf("collect signatures for epoch %d: %w", epoch, errNoHubs)
	}
	digest := s.cfg.Domain.Digest(statement)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.latest == nil || s.latest.digest != digest || s.latest.hubs.Draw() != table.Hubs().Draw() {
		s.latest = newCollection(s, table, statement)
	}
	return s.latest, nil
}
