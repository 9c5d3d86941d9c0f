package apiview

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/evidencesource/branches"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// Evidence implements api.Node.
func (v *View) Evidence(context.Context) ([]api.Evidence, error) {
	return evidenceList(v.cfg.Evidence.Cases())
}

// NewEvidence implements api.Node.
func (v *View) NewEvidence(ctx context.Context, n int) ([]api.Evidence, error) {
	for {
		cases, more := v.cfg.Evidence.News(n)
		if len(cases) > 0 {
			return evidenceList(cases)
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-more:
		}
	}
}

var _ api.FallbackReader = (*View)(nil)

// FallbackCommit implements api.FallbackReader.
func (v *View) FallbackCommit() (commit schema.FallbackCommit, err error) {
	content, err := os.ReadFile(v.cfg.FallbackFile)
	if errors.Is(err, os.ErrNotExist) {
		return commit, fmt.Errorf("%w: this node has committed no block in a fallback era", api.ErrNotFound)
	}
	if err == nil {
		err = json.Unmarshal(content, &commit)
	}
	return commit, err
}

var _ branches.Server = (*View)(nil)

// Certificates implements branches.Server.
func (v *View) Certificates(h types.Height, committed types.Slot) ([]types.Message, error) {
	blocks, err := v.cfg.Disk.BlocksAt(h)
	if err != nil {
		return nil, WrapError(err)
	}
	var handOver *types.HandOverMsg
	if e := v.cfg.Params.EpochOf(h); h == v.cfg.Params.Last(e) {
		if handOver, err = v.cfg.Disk.HandOver(e + 1); err != nil && !errors.Is(err, store.ErrNotFound) {
			return nil, WrapError(err)
		}
	}
	return branches.Select(blocks, handOver, committed), nil
}

// Conflict implements branches.Server.
func (v *View) Conflict() (conflict branches.Conflict, err error) {
	content, err := os.ReadFile(v.cfg.ConflictFile)
	if errors.Is(err, os.ErrNotExist) {
		return conflict, fmt.Errorf("%w: no conflicting commit has stopped this node", api.ErrNotFound)
	}
	if err == nil {
		err = json.Unmarshal(content, &conflict)
	}
	return conflict, err
}

func evidenceList(cases []cases.Case) ([]api.Evidence, error) {
	var out []api.Evidence
	for _, c := range cases {
		e, err := evidence.Decode(c.Evidence)
		if err != nil {
			return nil, fmt.Errorf("stored evidence %s: %w", c.ID, err)
		}
		out = append(out, api.Evidence{ID: c.ID, Kind: e.Kind.String(), Operator: c.Operator, Slot: e.Slot(),
			Bytes: c.Evidence})
	}
	return out, nil
}
