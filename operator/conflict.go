package operator

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/evidencesource/branches"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/progress"
)

// conflictGrace is how long a node keeps serving after a commit on another branch has stopped its consensus. A
// restarted node may stop again at once, so slashers could otherwise never reach it.
const conflictGrace = time.Minute

// runConsensus runs consensus until it fails. If the cause is a commit on another branch, it stores that commit outside
// the evidence store, whose limits the offenders could have exhausted.
func (n *Node) runConsensus(ctx context.Context) error {
	stopped := n.consensus.Run(ctx)
	var halt branches.Halt
	if !errors.As(stopped, &halt) {
		return stopped
	}
	n.halted.Store(true)
	if err := n.storeConflict(halt); err != nil {
		return errors.Join(stopped, fmt.Errorf("store the conflicting commit: %w", err))
	}
	n.deps.Log.Error().Err(stopped).Stringer("exit_in", conflictGrace).
		Msg("fork detected: this node has stopped voting, and serves the conflicting commit to slashers until it exits")
	_ = clock.Sleep(ctx, conflictGrace) // The cause of the stop matters more than a shutdown.
	return stopped
}

// markHalted fails the health and readiness checks of a stopped node, whose chain may be the wrong branch.
func markHalted(services []api.Service) {
	for i, s := range services {
		if s.ID == string(progress.Network) || s.ID == string(progress.Signing) {
			services[i].Status = api.Down
			services[i].Reason = "a commit on another branch has stopped this node, and it exits within a minute " +
				"(docs/services/evidence.md)"
		}
	}
}

func (n *Node) storeConflict(halt branches.Halt) error {
	conflict, blocks := branches.ConflictOf(halt)
	content, err := json.Marshal(conflict)
	if err != nil {
		return err
	}
	return errors.Join(n.disk.Sync(blocks...), atomicfile.Write(n.cfg.conflictFile(), content, 0o600))
}

// Conflict implements branches.Server.
func (v *apiView) Conflict() (conflict branches.Conflict, err error) {
	content, err := os.ReadFile(v.conflictFile)
	if errors.Is(err, os.ErrNotExist) {
		return conflict, fmt.Errorf("%w: no conflicting commit has stopped this node", api.ErrNotFound)
	}
	if err == nil {
		err = json.Unmarshal(content, &conflict)
	}
	return conflict, err
}
