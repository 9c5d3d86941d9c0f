package blobs

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
)

// This file models blobs in a large network with hubs (docs/adr/0034-blobs-with-hubs.md).

const (
	benchOperators = 14_000
	linkRate       = 50e6 / 8 // Bytes per second, in each direction.
	packetBytes    = 1400     // Each packet has another 100 bytes of headers.
	oneWayDelay    = 0.05     // Seconds.

	// The fractions of a hub's resources that 1 MB/s of ordinary load uses, and the most that may be in use.
	uplinkUsed, downlinkUsed, cpuUsed, mostUsed = 0.66, 0.40, 0.60, 0.80
	ordinaryRate                                = 1e6
	orderTime                                   = 2.0 // Seconds until a reference that enters at a leaf is final.

	dialTime = 8 * oneWayDelay // Seconds until a request can be sent to a hub that is not connected.
	// A reader asks readWindow groups at once. A hub collects readQuota bytes per second for it, and each share counts
	// readCharge extra. These are the values of package availability.
	readWindow, readQuota, readCharge = 8, 1 << 20, 1 << 10

	diskRate = 100e9 / (14 * 24 * 3600) // What the open half of 200 GB retains for 14 days, in bytes per second.
	offline  = 0.02                     // The fraction of the operators that miss the dispersal of a blob.
	// lostDisks is the number of operators that lose a share during its retention, if 2% lose their disk in a year.
	lostDisks = benchOperators * 0.02 * 14 / 365
)

// BenchmarkBlobsThroughHubs is run by `make bench-hub-blobs`.
func BenchmarkBlobsThroughHubs(b *testing.B) {
	keys := make([]*bls.PublicKey, benchOperators)
	for i := range keys {
		keys[i] = sumOfKeys(i, i+1).Public()
	}
	stakes := map[string]func(int) types.Weight{
		"equal":  func(int) types.Weight { return 1e9 },
		"byrank": func(rank int) types.Weight { return types.Weight(1e9 / rank) },
	}
	for _, name := range slices.Sorted(maps.Keys(stakes)) {
		com := hubCommittee(keys, stakes[name])
		for _, size := range []int{1 << 20, 4 << 20, blob.MaxSize} {
			b.Run(fmt.Sprintf("%s/%dMiB", name, size>>20), func(b *testing.B) { measureBlob(b, com, size).report(b) })
		}
	}
}

func (c *blobCosts) report(b *testing.B) {
	b.Logf("measured: shares %.1f MB, the largest %.0f kB; reference %.0f kB; read %.1f MB in %.0f shares; "+
		"encode %.0f ms, aggregate %.1f ms, verify %.1f ms, read %.0f ms", sum(c.requests)/1e6,
		slices.Max(c.requests)/1e3, c.reference/1e3, c.readBytes/1e6, c.readShares, 1e3*c.encode, 1e3*c.aggregate,
		1e3*c.verify, 1e3*c.read)
	rates := c.rates(offline, lostDisks)
	rate, limit := slowest(rates)
	final, sent := c.latency()
	b.Logf("modeled: final after %.1f s; %.2f MB/s (%s); %.2f with 10%% offline; %.2f at the hubs; %.2f for one "+
		"author; %.2f if hubs held no shares", final, rate/1e6, limit, minOf(c.rates(0.1, lostDisks))/1e6,
		min(rates["hub uplink"], rates["hub downlink"], rates["hub CPU"])/1e6, c.size/sent/1e6,
		minOf(c.rates(0, lostDisks+offline*benchOperators))/1e6)
}

// rates returns the bytes of blobs per second that each resource allows, if there are enough authors. The hub is one
// of the group with the most data, and has the largest share itself. Each blob has one reader, and the given number of
// operators download it to restore their shares.
func (c *blobCosts) rates(offline, repairs float64) map[string]float64 {
	hubs, groups := float64(len(c.com.Hubs().All())), float64(c.com.Hubs().Groups())
	hub := c.dispersal(offline)
	// The shares of whole groups are read. Hubs collect a window of groups in vain, and send half of those.
	groupBytes, groupShares := sum(c.requests)/groups-requestHeader*benchOperators/groups, benchOperators/groups
	collected, sent, reads := c.readGroups+readWindow, c.readGroups+readWindow/2, (1+repairs)/hubs
	hub.exchange(reads*collected*groupShares, blob.ReceiptSize, groupBytes/groupShares)
	hub.send(reads*sent, groupBytes)
	hub.send(reads, ordinaryRate+c.reference) // The reader or its hub also needs the block, which takes one second.
	ordinary := c.reference / ordinaryRate    // The reference costs as much as this many seconds of the ordinary load.
	median := slices.Sorted(slices.Values(c.requests))[benchOperators/2]
	return map[string]float64{
		"hub uplink":      c.size * (mostUsed - uplinkUsed) / (hub.up/linkRate + ordinary*uplinkUsed),
		"hub downlink":    c.size * (mostUsed - downlinkUsed) / (hub.down/linkRate + ordinary*downlinkUsed),
		"hub CPU":         c.size * (mostUsed - cpuUsed) / (hub.cpu + ordinary*cpuUsed),
		"leaf disk":       c.size * diskRate / float64(costOf(int64(median)-requestHeader+headerSize)),
		"read quota":      c.size * hubs * readQuota / (collected * (groupBytes + groupShares*readCharge)),
		"reader downlink": c.size * mostUsed * linkRate / onWire(sent*groupBytes+ordinaryRate+c.reference),
		"reader CPU":      c.size * mostUsed / (c.read + c.verify),
	}
}

// dispersal returns what a blob costs the busiest hub without its reads. The hubs of a group take turns.
func (c *blobCosts) dispersal(offline float64) (hub hubLoad) {
	const turn = 1.0 / committee.HubsPerGroup
	group := slices.MaxFunc(c.groups(), func(a, b []float64) int { return cmp.Compare(sum(a), sum(b)) })
	hub.receive(turn, sum(group))
	hub.receive(1-turn, offline*sum(group)) // At most all other hubs try to reach the offline members too.
	hub.receive(1-turn, slices.Max(group))
	for _, request := range group {
		hub.exchange(turn*(1-offline), request, float64(len(types.Signature{})))
		hub.exchange(offline, request, float64(idSize)) // Each of those hubs later sends the share that it holds.
	}
	// Every leaf requests a range of lists again until the range is complete. A block takes one second.
	repeats := listBlocks/2/listDelay.Seconds() + 1
	hub.up += float64(len(group)) * repeats * blob.ReceiptSize
	hub.cpu += turn*c.aggregate + c.verify
	return hub
}

// latency returns the seconds until a blob is final and until all its shares are sent, if it is the only one and its
// author is a leaf. The author dials groupRequests hubs at a time, and its uplink is idle while it waits for them. Each
// hub forwards with the part of its uplink that the ordinary load leaves.
func (c *blobCosts) latency() (final, sent float64) {
	missing, weights := float64(c.com.Quorum()), c.com.Weights()
	sent = c.encode
	for wave := range slices.Chunk(c.groups(), groupRequests) {
		forward, needed := 0.0, missing > 0
		for _, group := range wave {
			for _, w := range weights[:len(group)] {
				missing -= (1 - offline) * float64(w)
			}
			sent, weights = sent+onWire(sum(group))/linkRate, weights[len(group):]
			forward += onWire(sum(group)) / ((1 - uplinkUsed) * linkRate) / float64(len(wave))
		}
		if sent += dialTime + forward + c.aggregate + 4*oneWayDelay; needed {
			final = sent + orderTime
		}
	}
	return final, sent
}

// groups returns the sizes of the requests for each group.
func (c *blobCosts) groups() (list [][]float64) {
	for g := range c.com.Hubs().Groups() {
		first, end := c.com.Hubs().Members(g)
		list = append(list, c.requests[first:end])
	}
	return list
}

// hubLoad is the bytes and the CPU seconds that one blob costs a hub on average.
type hubLoad struct{ up, down, cpu float64 }

func (h *hubLoad) send(count, bytes float64) {
	h.up, h.cpu = h.up+count*onWire(bytes), h.cpu+count*messageTime(bytes)
}

func (h *hubLoad) receive(count, bytes float64) {
	h.down, h.cpu = h.down+count*onWire(bytes), h.cpu+count*messageTime(bytes)
}

func (h *hubLoad) exchange(count, request, response float64) {
	h.send(count, request)
	h.receive(count, response)
}

func onWire(bytes float64) float64 { return bytes + 100*float64(1+int(bytes)/packetBytes) }

func messageTime(bytes float64) float64 {
	return (float64(sim.Measured.Message) + float64(sim.Measured.KB)*bytes/1000) / 1e9
}

func sum(list []float64) (total float64) {
	for _, x := range list {
		total += x
	}
	return total
}

func minOf(rates map[string]float64) float64 { return slices.Min(slices.Collect(maps.Values(rates))) }

// slowest returns the lowest rate, and the resource that limits it.
func slowest(rates map[string]float64) (rate float64, resource string) {
	for name, r := range rates {
		if resource == "" || r < rate {
			rate, resource = r, name
		}
	}
	return rate, resource
}
