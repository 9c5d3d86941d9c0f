package api

import (
	"cmp"
	"fmt"
	"math"
	"net/http"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/evidencesource/branches"
)

// certificates returns the certificates with which a slasher proves a fork.
func (s *Server) certificates(r *http.Request) (any, error) {
	height, errHeight := number(r, "height")
	era, errEra := number(r, "era")
	view, errView := number(r, "view")
	lane, errLane := number(r, "lane")
	if err := cmp.Or(errHeight, errEra, errView, errLane); err != nil {
		return nil, err
	}
	reader, ok := s.node.(branches.Server)
	if !ok {
		return nil, fmt.Errorf("%w: a full node has no undecided blocks", ErrNotFound)
	}
	slot := types.Slot{Era: types.Era(era), View: types.View(view), Lane: types.Lane(min(lane, math.MaxUint32))}
	list, err := reader.Certificates(types.Height(height), slot)
	out := make([]schema.Hex, len(list))
	for i, m := range list {
		out[i] = types.EncodeMessage(m)
	}
	return out, err
}

// conflict returns the commit on another branch that has stopped this node.
func (s *Server) conflict(*http.Request) (any, error) {
	reader, ok := s.node.(branches.Server)
	if !ok {
		return nil, fmt.Errorf("%w: a full node does not take part in consensus", ErrNotFound)
	}
	return reader.Conflict()
}
