package dispute

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
)

const (
	stateVersion = 1
	// savedHeightStep rounds the stored height down, so that the file is not rewritten for every block.
	savedHeightStep = 256
)

// errDisk means that the watcher's file cannot be written. The watcher must stop, because it would lose cases.
var errDisk = errors.New("cannot write the marketplace's disputes")

// state is the content of the watcher's file.
type state struct {
	Version     int                    `json:"version"`
	Marketplace common.Address         `json:"marketplace"`
	Height      types.Height           `json:"height"` // The first block with a message that has not been judged.
	Cases       []*Case                `json:"cases"`
	Challenges  []marketplace.Position `json:"challenges"`
}

func (w *Watcher) load() error {
	raw, err := os.ReadFile(w.set.File)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var s state
	if err == nil {
		err = json.Unmarshal(raw, &s)
	}
	switch {
	case err != nil:
		return fmt.Errorf("read the marketplace's disputes from %s: %w", w.set.File, err)
	case s.Version != stateVersion:
		return fmt.Errorf("%s has version %d, but this binary reads version %d: use the release that wrote it",
			w.set.File, s.Version, stateVersion)
	case s.Marketplace != w.prover.Contract.Address:
		return fmt.Errorf("%s is for the marketplace %s: move it away to watch %s", w.set.File, s.Marketplace,
			w.prover.Contract.Address)
	case slices.ContainsFunc(s.Cases, isDamaged):
		return fmt.Errorf("%s contains a damaged case: move it away to start without the open cases", w.set.File)
	}
	w.cases, w.inbox.next, w.saved = s.Cases, s.Height, raw
	for _, at := range s.Challenges {
		w.challenges[at] = nil
	}
	return nil
}

func isDamaged(c *Case) bool {
	return c == nil || c.Contradiction != nil && len(c.Contradiction) != 2 ||
		slices.Contains(slices.Concat(c.Contradiction, c.Promises), (*market.Preconfirmation)(nil))
}

// save writes the file if its content has changed.
func (w *Watcher) save() error {
	height := w.inbox.resumeHeight()
	raw, err := json.Marshal(state{
		Version:     stateVersion,
		Marketplace: w.prover.Contract.Address,
		Height:      max(height-height%savedHeightStep, min(height, 1)),
		Cases:       w.cases,
		Challenges: slices.SortedFunc(maps.Keys(w.challenges), func(a, b marketplace.Position) int {
			return cmp.Or(cmp.Compare(a.Round, b.Round), cmp.Compare(a.Number, b.Number), a.Preconfer.Cmp(b.Preconfer))
		}),
	})
	if err == nil && !bytes.Equal(raw, w.saved) {
		err = atomicfile.Write(w.set.File, raw, 0o600)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", errDisk, err)
	}
	w.saved = raw
	return nil
}
