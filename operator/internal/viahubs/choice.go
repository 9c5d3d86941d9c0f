package viahubs

import (
	"context"
	"maps"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// currentHub returns the hub that gets this leaf's requests, or the zero address if there is none. It skips silent hubs
// unless all are silent. A silent hub makes the others look slow, so the leaf would otherwise keep returning to it.
func (s *Service) currentHub(hubs []types.Address) types.Address {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(hubs) == 0 {
		return types.Address{}
	}
	for range hubs {
		if !s.silent[hubs[s.turn%len(hubs)]] {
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
	if err == nil {
		delete(s.silent, hub)
	} else if s.cfg.Now().Sub(began) > p.Timeout/2 {
		s.silent[hub] = true
		notify(s.timedOut)
	}
	return response, err
}

// runProbing queries the silent hubs until they respond or disconnect, because the other hubs may censor. It returns
// when ctx ends.
func (s *Service) runProbing(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-s.timedOut:
		}
		for _, hub := range s.silentHubs() {
			if _, err := s.locate(ctx, hub, &query{hashes: make([]types.Hash, 1)}); err != nil {
				notify(s.timedOut)
			}
		}
		if err := clock.Sleep(ctx, rejectBackoff); err != nil {
			return err
		}
	}
}

// silentHubs returns the silent hubs that are still connected, and forgets the others.
func (s *Service) silentHubs() []types.Address {
	_, _, hubs := s.cfg.Hubs()
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.silent, func(hub types.Address, _ bool) bool { return !slices.Contains(hubs, hub) })
	return slices.Collect(maps.Keys(s.silent))
}
