package operator

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/evidencesource/branches"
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

func (n *Node) storeConflict(halt branches.Halt) error {
	conflict, blocks := branches.ConflictOf(halt)
	content, err := json.Marshal(conflict)
	if err != nil {
		return err
	}
	return errors.Join(n.disk.Sync(blocks...), atomicfile.Write(n.cfg.conflictFile(), content, 0o600))
}
