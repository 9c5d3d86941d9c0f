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

// This file models three designs for blobs in a network with hubs (docs/adr/0034-blobs-with-hubs.md). None is built.

const (
	benchOperators = 14_000
	linkRate       = 50e6 / 8 // Bytes per second, in each direction.
	packetBytes    = 1400     // Each packet has another 100 bytes of headers.
	oneWayDelay    = 0.05     // Seconds.

	// The fractions of a hub's resources that 1 MB/s of ordinary load uses, and the most that may be in use.
	uplinkUsed, downlinkUsed, cpuUsed, mostUsed = 0.66, 0.40, 0.60, 0.80
	ordinaryRate                                = 1e6
	orderTime                                   = 2.0 // Seconds until a reference that enters at a leaf is final.

	diskRate = 200e9 / (14 * 24 * 3600) // What 200 GB retain for 14 days, in bytes per second.
	offline  = 0.02                     // The fraction of the operators that miss the dispersal of a blob.
	// lostDisks is the number of operators that lose a share during its retention, if 2% lose their disk in a year.
	lostDisks = benchOperators * 0.02 * 14 / 365
)

// hubDesign is one way to pass blobs through hubs. The hubs of a group take turns.
type hubDesign struct {
	name string
	// hubEncodes is set if the author sends the whole blob to each group, instead of that group's shares.
	hubEncodes bool
	// hubRetains is set if a hub stores the shares of offline leaves. Those leaves otherwise download the whole blob.
	hubRetains bool
}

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
	for _, d := range []hubDesign{{"hub encodes", true, false}, {"author encodes", false, false},
		{"hub retains", false, true}} {
		rate, limit := slowest(c.rates(d, offline, lostDisks))
		unrepaired, unrepairedLimit := slowest(c.rates(d, 0, 0))
		b.Logf("modeled: %-14s final after %5.1f s; %.2f MB/s (%s); %.2f with 10%% offline; %.2f without repair (%s); "+
			"%.2f at the hubs", d.name, c.latency(d), rate/1e6, limit, minOf(c.rates(d, 0.1, lostDisks))/1e6,
			unrepaired/1e6, unrepairedLimit, c.rates(d, offline, lostDisks)["hub uplink"]/1e6)
	}
}

// rates returns the bytes of blobs per second that each resource allows, if there are enough authors. The hub is one
// of the group with the most data, and has the largest share itself. Each blob has one reader.
func (c *blobCosts) rates(d hubDesign, offline, lostDisks float64) map[string]float64 {
	var hub hubLoad
	group := slices.MaxFunc(c.groups(), func(a, b []float64) int { return cmp.Compare(sum(a), sum(b)) })
	const turn = 1.0 / committee.HubsPerGroup
	if d.hubEncodes {
		hub.receive(turn, c.size)
		hub.cpu += turn * c.encode
	} else {
		hub.receive(turn, sum(group))
	}
	hub.receive(1-turn, slices.Max(group))
	for _, request := range group {
		hub.exchange(turn, request, float64(len(types.Signature{})))
	}
	hub.cpu += turn * c.aggregate
	// A leaf that lacks a share gets the reference without its padding.
	repairs := offline*benchOperators + lostDisks
	hubs, signed := float64(len(c.com.Hubs().All())), float64(len(blob.Magic)+2*blob.ReceiptSize+benchOperators/8)
	hub.send(repairs/hubs, signed)
	if d.hubRetains { // The retained shares are already counted above.
		repairs = lostDisks
	}
	reads := (1 + repairs) / hubs
	hub.exchange(reads*c.readShares, blob.ReceiptSize, c.readBytes/c.readShares)
	hub.send(reads, c.readBytes)
	ordinary := c.reference / ordinaryRate // The reference costs as much as this many seconds of the ordinary load.
	median := slices.Sorted(slices.Values(c.requests))[benchOperators/2]
	return map[string]float64{
		"hub uplink":      c.size * (mostUsed - uplinkUsed) / (hub.up/linkRate + ordinary*uplinkUsed),
		"hub downlink":    c.size * (mostUsed - downlinkUsed) / (hub.down/linkRate + ordinary*downlinkUsed),
		"hub CPU":         c.size * (mostUsed - cpuUsed) / (hub.cpu + ordinary*cpuUsed),
		"leaf disk":       c.size * diskRate / float64(costOf(int64(median)-requestHeader+headerSize)),
		"reader downlink": c.size * mostUsed * linkRate / onWire(c.readBytes+c.reference),
		"reader CPU":      c.size * mostUsed / (c.read + c.verify),
	}
}

// latency returns the seconds until a blob is final, if it is the only one and its author is a leaf. The author sends
// to one group after the other, and each hub forwards with the part of its uplink that the ordinary load leaves.
func (c *blobCosts) latency(d hubDesign) float64 {
	type receipt struct{ at, weight float64 }
	var receipts []receipt
	sent, weights := c.encode, c.com.Weights()
	for _, group := range c.groups() {
		upload, encode, weight := sum(group), 0.0, 0.0
		if d.hubEncodes {
			upload, encode = c.size, c.encode/(1-cpuUsed)
		}
		for _, w := range weights[:len(group)] {
			weight += (1 - offline) * float64(w)
		}
		sent, weights = sent+onWire(upload)/linkRate, weights[len(group):]
		forward := onWire(sum(group)) / ((1 - uplinkUsed) * linkRate)
		receipts = append(receipts, receipt{sent + encode + forward + c.aggregate + 4*oneWayDelay, weight})
	}
	slices.SortFunc(receipts, func(a, b receipt) int { return cmp.Compare(a.at, b.at) })
	missing := float64(c.com.Quorum())
	for ; receipts[0].weight < missing; receipts = receipts[1:] {
		missing -= receipts[0].weight
	}
	return receipts[0].at + orderTime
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
