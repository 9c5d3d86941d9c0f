package doctor

import (
	"context"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/operator/p2p"
)

const (
	// speedPeers is the number of operators to which the doctor uploads at once.
	speedPeers = 4
	// expansion is the maximum number of bytes that a leader uploads per byte of payload. See
	// docs/internals/tiramisu.md.
	expansion = 3.9
	// homeUplink is the least that a 50 Mbit/s uplink is measured at, in bytes per second. It is enough for a loaded
	// chain, whose transactions travel in batches instead of in the leader's upload.
	homeUplink = 35e6 / 8
	// slowDownlink is the speed below which a node falls behind a busy chain, in bytes per second. The short download
	// test measures several times as much on a working line.
	slowDownlink = 4e6 / 8
	// fastestUplink is the highest speed that the short measurement can determine, in bytes per second.
	fastestUplink = 100e6 / 8
)

// checkBandwidth measures the speed of the line with the operators that have responded, the nearest first.
func (c *checker) checkBandwidth(ctx context.Context, visitor *p2p.Visitor, reached []visit) {
	var up, down float64
	err := p2p.ErrOlder
	// If none of the nearest operators supports the measurement, one of the others may.
	for rest := reached; len(rest) > 0 && errors.Is(err, p2p.ErrOlder); rest = rest[min(speedPeers, len(rest)):] {
		var peers []p2p.Peer
		for _, v := range rest[:min(speedPeers, len(rest))] {
			peers = append(peers, v.peer)
		}
		up, down, err = visitor.Bandwidth(ctx, peers)
	}
	if c.reportBandwidth(up, down, err); c.hubsSelected && !c.hasNoSocket() && err == nil {
		c.reportHubLink(up)
	}
}

// reportBandwidth checks that the node has the recommended uplink, or could upload a full block within half a view
// timeout.
func (c *checker) reportBandwidth(up, down float64, err error) {
	const check = "bandwidth"
	found := megabits(up) + " up"
	if down > 0 {
		found += fmt.Sprintf(", at least %.0f Mbit/s down", min(down, fastestUplink)*8/1e6)
	}
	grade, block := OK, float64(c.cfg.Payload.MaxBytes)*expansion
	switch {
	case errors.Is(err, p2p.ErrOlder) && up > 0:
		if up < homeUplink {
			grade = Unknown
		}
		c.add(Finding{Check: check, Grade: grade,
			Found: found + "; the line may be much faster, because the operators' release only supports a short test"})
		return
	case err != nil:
		c.unknown(check, "no operator completed the measurement: "+err.Error())
		return
	case down > 0 && down < slowDownlink: // This also slows the upload, whose acknowledgments wait in the downlink.
		c.record(check, Warning, found,
			"the download is too slow: stop other downloads on this line, or use a faster connection")
		return
	case c.hubs: // No node uploads whole blocks to all others, and reportHubLink covers the upload of a hub.
		c.ok(check, found)
		return
	case up < homeUplink && block > up*c.cfg.Consensus.ViewTimeout.Seconds()/2:
		if grade = Warning; down == 0 {
			c.record(check, grade, found+"; the download test did not finish", "either the download is too slow, or "+
				"the upload is too slow: stop other transfers on this line, or use a faster connection")
			return
		}
	}
	if up > 0 && up < fastestUplink {
		found += fmt.Sprintf("; uploading a full block takes %.1f s", block/up)
	}
	c.record(check, grade, found,
		"the upload is too slow: lower payload.max_bytes, configure relays, or use a faster connection")
}

// megabits formats a speed in bytes per second as Mbit/s.
func megabits(speed float64) string {
	if speed < fastestUplink {
		return fmt.Sprintf("%.0f Mbit/s", speed*8/1e6)
	}
	return fmt.Sprintf("over %.0f Mbit/s", fastestUplink*8/1e6)
}
