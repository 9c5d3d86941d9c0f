package consensus

import (
	"context"
	"errors"
	"fmt"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// TopicEvidence is the gossip topic for slashing evidence. Every operator receives it, so that slashers can fetch it
// from any of them.
const TopicEvidence = "evidence"

// maxReannounced is how many recent pieces of slashing evidence a node publishes again after a restart. Older ones
// remain available from GET /v0/evidence.
const maxReannounced = 64

// evidencePool verifies, stores and publishes slashing evidence.
type evidencePool struct {
	domain        types.Domain
	tables        *epochs.Tables
	store         *cases.Store
	announcements chan []byte // If it is full, the evidence is not gossiped, but the API still serves it.
	log           zerolog.Logger
}

func newEvidencePool(d types.Domain, t *epochs.Tables, k *cases.Store, log zerolog.Logger) *evidencePool {
	return &evidencePool{domain: d, tables: t, store: k, announcements: make(chan []byte, 256), log: log}
}

// addEvidence verifies evidence found by the local state machine, stores it durably, and publishes it. It only returns
// an error if the store fails.
func (p *evidencePool) addEvidence(e *evidence.Evidence) error {
	com, ok := p.tables.Table(e.Epoch())
	if !ok || isPremature(e, com) {
		return nil
	}
	if err := e.Verify(p.domain, com); err != nil {
		p.log.Debug().Err(err).Msg("discarding invalid evidence")
		return nil
	}
	fresh, err := p.storeEvidence(e, com)
	if err != nil || !fresh {
		return err
	}
	select {
	case p.announcements <- e.Encode():
	default:
	}
	return nil
}

// isPremature reports whether evidence names elected lanes in an epoch whose protocol does not. Operators of such an
// epoch may run a release that cannot decode it, and that disconnects the peer that relays it.
func isPremature(e *evidence.Evidence, com *committee.Committee) bool {
	return e.NamesLanes() && com.Protocol() < types.ProtocolElected
}

// storeEvidence durably stores verified evidence, and reports whether it was new.
func (p *evidencePool) storeEvidence(e *evidence.Evidence, com *committee.Committee) (fresh bool, err error) {
	operator := com.Member(e.Operator).Operator
	fresh, err = p.store.Add(e.ID(operator), operator, e.Encode())
	// A flood of offenses by one key can fill the evidence store, which must not stop this node. The contract only
	// slashes once per epoch and kind of offense.
	if errors.Is(err, cases.ErrFull) {
		p.log.Warn().Stringer("operator", operator).Msg("evidence store full, evidence dropped")
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("store evidence: %w", err)
	}
	if fresh {
		p.log.Warn().Stringer("operator", operator).Stringer("slot", e.Slot()).Stringer("kind", e.Kind).
			Msg("found slashable evidence: operator signed conflicting messages")
	}
	return fresh, nil
}

// validateAnnouncement handles evidence from a peer. New valid evidence is stored and relayed, and known evidence is
// ignored. Invalid evidence returns an error, which penalizes the peer.
func (p *evidencePool) validateAnnouncement(_ context.Context, _ types.Address, body []byte) error {
	e, err := evidence.Decode(body)
	if err != nil {
		return err
	}
	com, ok := p.tables.TableOrStored(e.Epoch()) // A node that was offline can receive evidence from old epochs.
	if !ok || isPremature(e, com) {
		return p2p.ErrIgnore
	}
	if err := e.Verify(p.domain, com); err != nil {
		return err
	}
	fresh, err := p.storeEvidence(e, com)
	if err != nil {
		p.log.Error().Err(err).Msg("failed to store evidence")
	}
	if err != nil || !fresh {
		return p2p.ErrIgnore
	}
	return nil
}

// run publishes new evidence until ctx ends. It first republishes the stored evidence, because peers may have been
// offline when it was found.
func (p *evidencePool) run(ctx context.Context, network *p2p.Network) error {
	old := p.store.Cases()
	for _, k := range old[max(0, len(old)-maxReannounced):] {
		p.announce(ctx, network, k.Evidence)
	}
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case body := <-p.announcements:
			p.announce(ctx, network, body)
		}
	}
}

func (p *evidencePool) announce(ctx context.Context, network *p2p.Network, body []byte) {
	if err := network.Publish(ctx, TopicEvidence, body); err != nil {
		p.log.Debug().Err(err).Msg("failed to publish evidence")
	}
}
