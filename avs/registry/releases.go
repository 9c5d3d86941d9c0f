package registry

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// Release is a notice from the AVS admin that announces which version operators should run by a deadline.
type Release struct {
	Version  string // Includes the protocol version if the release introduces one, as in v1.2.0+protocol.3.
	Digest   types.Hash
	Deadline uint64 // Unix time, in seconds.
	URI      string
	Protocol types.Protocol // The protocol version that may activate after the deadline, or 0 for none.
	L1Block  uint64
}

// Time returns the deadline as a time in UTC.
func (r *Release) Time() time.Time { return time.Unix(int64(min(r.Deadline, 1<<40)), 0).UTC() }

// protocolMark starts the semver build metadata that holds a release's protocol version.
const protocolMark = "+protocol."

// VersionWith returns the version string that announces a release with protocol version p. If p is 0, it returns
// version unchanged.
func VersionWith(version string, p types.Protocol) string {
	if p == 0 {
		return version
	}
	return version + protocolMark + strconv.Itoa(int(p))
}

// hubsMark precedes the committee size at which hubs start. It comes before protocolMark, because earlier releases
// read everything after that mark as the protocol.
const hubsMark = "+hubs."

// VersionWithHubs is like VersionWith, but also selects hubs for committees of at least the given size. The size
// types.NoHubs turns hubs off, and 0 selects nothing.
func VersionWithHubs(version string, p types.Protocol, from uint16) string {
	if from != 0 {
		version += hubsMark + strconv.Itoa(int(from))
	}
	return VersionWith(version, p)
}

// HubsFrom returns the committee size at which the notice starts hubs, types.NoHubs if it turns them off, or 0 if it
// selects nothing. A selection only counts together with a protocol that has hubs.
func (r *Release) HubsFrom() uint16 {
	version, _, _ := strings.Cut(r.Version, protocolMark)
	_, mark, _ := strings.Cut(version, hubsMark)
	n, err := strconv.ParseUint(mark, 10, 16)
	if err != nil || r.Protocol < types.ProtocolHubs {
		return 0
	}
	return uint16(n)
}

// protocolOf returns the protocol version in a string from VersionWith, or 0 if there is none.
func protocolOf(version string) types.Protocol {
	_, mark, _ := strings.Cut(version, protocolMark)
	n, err := strconv.ParseUint(mark, 10, 16)
	if err != nil {
		return 0
	}
	return types.Protocol(n)
}

// Releases returns the release notices in a range of finalized L1 blocks, oldest first.
func Releases(ctx context.Context, c *chain.Chain, d *deployment.Deployment, from, to uint64) ([]Release, error) {
	id, err := eventID(bindings.EspressoAVSMetaData, "ReleaseNotice")
	if err != nil {
		return nil, err
	}
	filterer, err := bindings.NewEspressoAVSFilterer(d.EspressoAVS, nil) // It only decodes logs, so it needs no client.
	if err != nil {
		return nil, err
	}
	raw, err := logs(ctx, c, d.EspressoAVS, from, to, id)
	if err != nil {
		return nil, fmt.Errorf("read the AVS's release notices: %w", err)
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
