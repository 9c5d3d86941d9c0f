package doctor

import (
	"context"
	"errors"
	"io/fs"

	"github.com/espresso-avs/espresso/internal/health/incident"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// StoppedByEvidence reports whether the node of cfg refuses to start because of evidence against its key, and what the
// user must do. It only reads local files. cfg may be nil.
func StoppedByEvidence(cfg *operator.Config) (advice string, stopped bool) {
	if cfg == nil {
		return "", false
	}
	o, err := incident.Of(cfg.EvidenceFile, cfg.DataDir).Unacknowledged()
	switch {
	case errors.Is(err, fs.ErrPermission):
		return "", false // The node runs as a different user, so its state is unknown.
	case err != nil:
		return err.Error(), true
	case o == nil:
		return "", false
	}
	// If the key cannot be read here, as with a remote signer, the node lifts the stop when it starts with a new key.
	info, err := keystore.Inspect(cfg.Key.Keystore)
	if err == nil && len(info.Public) == len(o.Key) && info.Public != o.Key {
		return "", false
	}
	return o.Error(), true
}

// SlashAcknowledged reports whether the user has dealt with a slash by this AVS in the given L1 block. That is the case
// if the slash preceded an acknowledgement, or if the node has traced it to an acknowledged offense or an earlier key.
// cfg may be nil.
func SlashAcknowledged(cfg *operator.Config, l1Block uint64) bool {
	if cfg == nil {
		return false
	}
	files := incident.Of(cfg.EvidenceFile, cfg.DataDir)
	stop, stopErr := files.Stop()
	acknowledged, err := files.Acknowledgement()
	return stopErr == nil && err == nil && l1Block <= max(stop.Cleared, acknowledged.L1Block)
}

// checkEvidence reports whether evidence against the node's key has stopped the node. It reports nothing otherwise.
func (c *checker) checkEvidence(context.Context) {
	const check = "evidence"
	o, err := incident.Of(c.cfg.EvidenceFile, c.cfg.DataDir).Unacknowledged()
	switch {
	case err != nil:
		c.record(check, Fault, err.Error(), "the node must be able to read this file before it starts")
	case o != nil && c.node == nil && (c.key == nil || c.key.String() == o.Key):
		c.stopped = true
		c.record(check, Fault, "signing has stopped because "+o.Summary(), incident.Remedy)
	}
}
