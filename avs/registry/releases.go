package registry

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// Release is a notice of the AVS's steward: what operators should run from a time on.
type Release struct {
	Version  string // with the protocol, if the release brings one: v1.2.0+protocol.3
	Digest   types.Hash
	Deadline uint64 // unix seconds
	URI      string
	Protocol types.Protocol // that the network may change to after the deadline; zero: none
	L1Block  uint64
}

// Time is the deadline.
func (r *Release) Time() time.Time { return time.Unix(int64(min(r.Deadline, 1<<40)), 0).UTC() }

// protocolMark is semver build metadata: it names the protocol that a release speaks.
const protocolMark = "+protocol."

// VersionWith is how a release that brings a protocol is announced.
func VersionWith(version string, p types.Protocol) string {
	if p == 0 {
		return version
	}
	return version + protocolMark + strconv.Itoa(int(p))
}

// protocolOf reads what VersionWith wrote; zero when a version names no protocol.
func protocolOf(version string) types.Protocol {
	_, mark, _ := strings.Cut(version, protocolMark)
	n, err := strconv.ParseUint(mark, 10, 16)
	if err != nil {
		return 0
	}
	return types.Protocol(n)
}

// Releases are the notices in a range of L1 blocks up to a finalized one, oldest first.
func Releases(ctx context.Context, c *chain.Chain, d *deploy.Deployment, from, to uint64) ([]Release, error) {
	id, err := eventID(bindings.EspressoAVSMetaData, "ReleaseNotice")
	if err != nil {
		return nil, err
	}
	filterer, err := bindings.NewEspressoAVSFilterer(d.EspressoAVS, nil) // it only decodes
	if err != nil {
		return nil, err
	}
	raw, err := logs(ctx, c, d.EspressoAVS, from, to, id)
	if err != nil {
		return nil, fmt.Errorf("release notices of the AVS: %w", err)
	}
	out := make([]Release, len(raw))
	for i, l := range raw {
		n, err := filterer.ParseReleaseNotice(l)
		if err != nil {
			return nil, fmt.Errorf("decode a release notice in block %d: %w", l.BlockNumber, err)
		}
		out[i] = Release{n.Version, types.Hash(n.Digest), n.Deadline, n.Uri, protocolOf(n.Version), l.BlockNumber}
	}
	return out, nil
}
