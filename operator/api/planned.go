package api

import (
	"errors"
	"net/http"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/renewal"
)

// plannedTable is like table, but also returns the fixed table of an epoch that has not started, with a zero seed.
func (s *Server) plannedTable(r *http.Request) (any, error) {
	started, err := s.table(r)
	planner, ok := s.node.(renewal.Planner)
	if !ok || !errors.Is(err, ErrNotFound) {
		return started, err
	}
	epoch, err := number(r, "epoch")
	if err != nil {
		return nil, err
	}
	c, err := planner.PlannedCommittee(types.Epoch(epoch))
	if err != nil {
		return nil, err
	}
	status := s.node.Status()
	return schema.NewStakeTable(status.Domain, status.Params, c), nil
}
