package viahubs

import (
	"context"
	"maps"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// silentTimeouts is how long a leaf skips a hub that did not respond, in multiples of Config.Timeout. By default, that
// covers the time until the network closes a dead connection. It must end, because the other hubs may censor.
const silentTimeouts = 2

// currentHub returns the hub that gets this leaf's requests, or the zero address if there is none. It skips silent hubs
// unless all are silent. A silent hub makes the others look slow, so the leaf would otherwise keep returning to it.
func (s *Service) currentHub(hubs []types.Address) types.Address {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(hubs) == 0 {
		return types.Address{}
	}
	maps.DeleteFunc(s.silent, func(_ types.Address, since time.Time) bool {
		return s.cfg.Now().Sub(since).Abs() >= silentTimeouts*s.cfg.Timeout
	})
	for range hubs {
		if _, silent := s.silent[hubs[s.turn%len(hubs)]]; !silent {
			break
		}
		s.turn++
	}
	return hubs[s.turn%len(hubs)]
}

// avoid selects the next hub, unless an earlier failure has already done so.
func (s *Service) avoid(hub types.Address, hubs []types.Address) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(hubs) > 0 && hubs[s.turn%len(hubs)] == hub {
		s.turn++
	}
}

// request sends a request to a hub, and records whether that hub is silent. A quick failure costs little, and does not
// count. Neither does the short wait for a confirmation.
func (s *Service) request(ctx context.Context, hub types.Address, p p2p.Protocol, body []byte) ([]byte, error) {
	began := s.cfg.Now()
	response, err := s.cfg.Requester.Request(ctx, hub, p, body)
	s.mu.Lock()
	defer s.mu.Unlock()
	if now := s.cfg.Now(); err == nil {
		delete(s.silent, hub)
	} else if now.Sub(began) > p.Timeout/2 {
		s.silent[hub] = now
	}
	return response, err
}
