package doctor

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/internal/build"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
)

// releaseBlocks is the number of recent L1 blocks that are searched for a release announcement. It is one week, as in
// the node.
const releaseBlocks = 50_400

// checkRelease checks that the node supports the protocol version that the AVS has announced.
func (c *checker) checkRelease(ctx context.Context) {
	const check = "release"
	if c.ethereum == nil {
		c.unknown(check, "no working Ethereum endpoint to read release announcements from")
		return
	}
	newest, err := c.newestRelease(ctx)
	version, speaks := c.Version, build.NewestProtocol(c.deployment.Domain())
	if c.node != nil { // The running node may be older than this binary.
		version, speaks = c.node.Version, c.node.Upgrade.Speaks
	}
	switch {
	case err != nil:
		c.unknown(check, err.Error())
	case newest == nil:
		c.ok(check, fmt.Sprintf("%s supports protocol %d; no release was announced recently", version,
			speaks))
	case newest.Protocol > speaks:
		c.record(check, Fault, fmt.Sprintf("%s supports protocol %d, but the network may activate protocol %d after %s",
			version,
			speaks, newest.Protocol, newest.Time().Format(time.DateTime)),
			fmt.Sprintf("install %s before then, and keep the same data directory: %s", newest.Version, newest.URI))
	default:
		c.ok(check, fmt.Sprintf("%s is compatible with the announced release %s", version, newest.Version))
	}
}

// newestRelease returns the newest release announcement on Ethereum that names a protocol version, or else the newest
// announcement of any kind. It returns an error if one could be in blocks whose logs the endpoints do not have.
func (c *checker) newestRelease(ctx context.Context) (*registry.Release, error) {
	from := max(c.final.Number-min(c.final.Number, releaseBlocks), c.deployment.DeployedAtBlock)
	found, _, err := ethlogs.Newest(ctx, from, c.final.Number, func(from, to uint64) ([]registry.Release, error) {
		return registry.Releases(ctx, c.l1, c.deployment, from, to)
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
