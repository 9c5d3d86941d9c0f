package operator

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/espresso-avs/espresso/operator/store"
)

// A devnet's stake tables need a slashable window of many minutes. To prune sooner, it writes a shorter period for all
// its operators into devnetPeriodFile, next to the deployment file. Nodes of any other chain ignore that file.
const (
	devnetChainID    = 31337
	devnetPeriodFile = "retention-l1-blocks"
)

// chooseRetention sets the retention policy. The configuration can only extend the period that the node's signatures
// promise. That also applies to payloads, because a blob cannot be read without the payload that has its reference.
func (n *Node) chooseRetention() error {
	promised, err := n.promisedPeriod()
	if err != nil {
		return err
	}
	configured := n.cfg.Storage.Retention
	if configured != 0 && configured < promised {
		n.deps.Log.Warn().Uint64("configured", configured).Uint64("slashable_window", promised).
			Msg("storage.retention_l1_blocks is below the slashable window and is ignored, because this node signs " +
				"that it stores data for that long; to save disk space, set storage.shares_only")
	}
	n.promised = promised
	n.retain = store.Retention{L1Blocks: max(configured, promised), Archive: n.cfg.Storage.Archive}
	return nil
}

// promisedPeriod returns the number of L1 blocks for which every operator stores the data that it has signed for.
func (n *Node) promisedPeriod() (uint64, error) {
	window := n.deps.Start.Window
	if period := n.deps.simulation.PromisedPeriod; period != 0 {
		return min(period, window), nil
	}
	if n.deps.Start.Domain.ChainID != devnetChainID {
		return window, nil
	}
	path := filepath.Join(filepath.Dir(n.cfg.Deployment), devnetPeriodFile)
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return window, nil
	} else if err != nil {
		return 0, fmt.Errorf("read the devnet's retention period: %w", err)
	}
	period, err := strconv.ParseUint(strings.TrimSpace(string(text)), 10, 64)
	if err != nil {
		return 0, fmt.Errorf("%s must contain a number of L1 blocks; correct or remove it: %w", path, err)
	}
	if period == 0 {
		return window, nil
	}
	return min(period, window), nil
}
