package doctor

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/ethlogs"
)

// releaseBlocks is how many L1 blocks back an announced release is looked for: a week, as the node does.
const releaseBlocks = 50_400

// checkRelease compares what this program speaks with what the AVS has announced.
func (e *examination) checkRelease(ctx context.Context) {
	const check = "release"
	if e.ethereum == nil {
		e.unknown(check, "no endpoint says what the AVS announced")
		return
	}
	newest, err := e.newestRelease(ctx)
	version, speaks := e.Version, types.ProtocolLatest
	if e.node != nil { // which may be older than this program
		version, speaks = e.node.Version, e.node.Upgrade.Speaks
	}
	switch {
	case err != nil:
		e.unknown(check, err.Error())
	case newest == nil:
		e.ok(check, fmt.Sprintf("%s speaks protocol %d; the AVS has announced no other release lately", version,
			speaks))
	case newest.Protocol > speaks:
		e.judge(check, Fault, fmt.Sprintf("%s speaks protocol %d, and the network may change to %d after %s", version,
			speaks, newest.Protocol, newest.Time().Format(time.DateTime)),
			fmt.Sprintf("install %s before then, on the same data directory: %s", newest.Version, newest.URI))
	default:
		e.ok(check, fmt.Sprintf("%s follows the announced %s", version, newest.Version))
	}
}

// newestRelease returns the newest notice that names a protocol, or else the newest notice. It returns an error if such
// a notice could be in blocks whose logs the endpoints do not have.
func (e *examination) newestRelease(ctx context.Context) (*registry.Release, error) {
	from := max(e.final.Number-min(e.final.Number, releaseBlocks), e.deployment.DeployedAtBlock)
	found, _, err := ethlogs.Newest(ctx, from, e.final.Number, func(from, to uint64) ([]registry.Release, error) {
		return registry.Releases(ctx, e.l1, e.deployment, from, to)
	})
	for _, r := range slices.Backward(found) {
		if r.Protocol != 0 {
			return &r, nil
		}
	}
	if err != nil || len(found) == 0 {
		return nil, err
	}
	return &found[len(found)-1], nil
}
