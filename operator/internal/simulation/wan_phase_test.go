package simulation

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
)

const (
	wanStep           = 10 * time.Millisecond // How often the harness submits transactions and checks the nodes.
	wanSampleInterval = 50 * time.Millisecond // The time between two transactions whose latency is measured.
)

// wanResult holds the measurements of one phase. Times are in virtual seconds, and rates in kB/s.
type wanResult struct {
	Phase           string
	Throughput      float64 // The payload bytes that the slowest honest node indexed.
	OfLimit         float64 // Throughput as a fraction of wanSettings.limitKB.
	Latency         float64 // The median time from acceptance until the entry node had indexed a transaction.
	MaxLatency      float64
	OldestPending   float64 // The age of the oldest measured transaction that was still pending at the end.
	Accepted        float64
	BlocksPerSecond float64
	LongestGap      float64    // The longest time in which node 0 decided no block.
	Rank            types.Rank // The era and view of node 0 at the end.
	CaughtUp        float64    // When the nodes that started in this phase had reached the tip. It is -1 if never.
	Blobs           wanBlobResult
	Nodes           []wanNodeResult
	Counters        map[string]float64 // Selected counters, as the mean increase per node and second.
	CPUSeconds      float64            // The real CPU time that the simulation took.
}

// wanNodeResult holds the measurements of one node.
type wanNodeResult struct {
	Indexed, Upload, Download float64
	Connections               int
	Usage                     usage            // The totals of the phase. They are 0 in a network without costs.
	Disk                      map[string]int64 // The bytes at the end, by directory and file extension.
}

// wanLoad is the state of the load generator. Transactions that are pending at the end of a phase count toward the
// latency of the phase in which they are indexed.
type wanLoad struct {
	serial   uint64
	owed     float64 // The bytes that are due to be submitted.
	sampled  time.Time
	cheated  time.Time // When the faulty authors last got transactions.
	cheats   int       // The number of transactions that they have accepted in all phases.
	pending  []wanSample
	accepted int
	waits    []float64
}

type wanSample struct {
	hash  types.Hash
	entry int
	at    time.Time
}

// play runs one phase, whose settings are those of the network with the changes in text. It logs the result.
func (w *wan) play(text string) wanResult {
	w.t.Helper()
	s, err := w.setup.with(text)
	w.must(err)
	wasRunning, cpu := slices.Clone(w.nodes), processSeconds()
	w.apply(s)
	r := wanResult{Phase: text, Throughput: math.Inf(1), CaughtUp: -1}
	before, counters := w.readNodes(), w.readCounters()
	w.load.accepted, w.load.waits = 0, nil
	first := w.nodes[0].Disk.Tip().Height
	began, height, decidedAt := time.Now(), first, time.Now()
	for time.Since(began).Seconds() < s.seconds {
		w.submitDue(&s)
		w.submitToCheaters(&s)
		w.submitDueBlobs(&s)
		time.Sleep(wanStep)
		w.collectSamples()
		r.LongestGap = max(r.LongestGap, time.Since(decidedAt).Seconds())
		if now := w.nodes[0].Disk.Tip().Height; now != height {
			height, decidedAt = now, time.Now()
		}
		if r.CaughtUp < 0 && w.caughtUp(wasRunning) {
			r.CaughtUp = time.Since(began).Seconds()
		}
	}
	r.Nodes, r.Counters = w.readNodes(), w.readCounters()
	for i := range r.Nodes {
		n, old := &r.Nodes[i], before[i]
		n.Indexed, n.Disk = (n.Indexed-old.Indexed)/s.seconds, diskUsage(w.dirs[i])
		n.Upload, n.Download = (n.Upload-old.Upload)/s.seconds, (n.Download-old.Download)/s.seconds
		n.Usage = n.Usage.plus(-1, old.Usage)
		if w.nodes[i] != nil && s.honest(i) {
			r.Throughput = min(r.Throughput, n.Indexed)
		}
	}
	for name, count := range r.Counters {
		r.Counters[name] = (count - counters[name]) / s.seconds / float64(s.operators-s.down)
	}
	r.OfLimit = r.Throughput / s.limitKB(w.nodes[0].MaxPayload)
	r.BlocksPerSecond, r.Rank = float64(height-first)/s.seconds, w.status(0).Rank
	w.load.summarize(&r, s.seconds)
	r.CPUSeconds = processSeconds() - cpu
	w.t.Log(r)
	r.Blobs = w.blobs.summarize(w.t, &s, r.CPUSeconds)
	return r
}

// submitDue submits one step's transactions to the entry nodes in turn, as the API does. It does not retry a
// transaction that is rejected.
func (w *wan) submitDue(s *wanSettings) {
	l := &w.load
	for l.owed += s.offeredKB * 1000 * wanStep.Seconds(); l.owed >= float64(s.txBytes); l.owed -= float64(s.txBytes) {
		l.serial++
		entry, data := int(l.serial)%s.entryNodes, make([]byte, s.txBytes)
		var seed [32]byte
		binary.BigEndian.PutUint64(seed[:], l.serial)
		_, _ = rand.NewChaCha8(seed).Read(data) // The data must not be compressible, or disk usage would look too low.
		hash, err := w.views[entry].Submit(w.t.Context(),
			payload.Transaction{Namespace: types.NamespaceID(entry % 8), Data: data})
		if err != nil {
			continue
		}
		l.accepted += s.txBytes
		if time.Since(l.sampled) >= wanSampleInterval {
			l.pending, l.sampled = append(l.pending, wanSample{hash, entry, time.Now()}), time.Now()
		}
	}
}

// collectSamples records the latency of the measured transactions that their entry node has indexed.
func (w *wan) collectSamples() {
	w.load.pending = slices.DeleteFunc(w.load.pending, func(s wanSample) bool {
		if w.nodes[s.entry] == nil {
			return false
		}
		final := w.knowsFinal(w.nodes[s.entry], s.hash)
		if final {
			w.load.waits = append(w.load.waits, time.Since(s.at).Seconds())
		}
		return final
	})
}

// knowsFinal reports whether a node has seen that a transaction is final. With hubs, the node must have accepted the
// transaction and not restarted since, because a leaf has no index and only removes the transaction from its pool.
func (w *wan) knowsFinal(node *inspect.Node, tx types.Hash) bool {
	_, err := node.Disk.Transaction(tx)
	return err == nil || w.setup.hubsFrom > 0 && !node.Pool.Waits(tx)
}

func (l *wanLoad) summarize(r *wanResult, seconds float64) {
	r.Accepted = float64(l.accepted) / 1000 / seconds
	if slices.Sort(l.waits); len(l.waits) > 0 {
		r.Latency, r.MaxLatency = l.waits[len(l.waits)/2], l.waits[len(l.waits)-1]
	}
	if len(l.pending) > 0 {
		r.OldestPending = time.Since(l.pending[0].at).Seconds()
	}
}

// caughtUp reports whether nodes were started in this phase, and all of them are within 3 blocks of node 0.
func (w *wan) caughtUp(wasRunning []*inspect.Node) (started bool) {
	for i, node := range w.nodes {
		if node != nil && wasRunning[i] == nil {
			if started = true; node.Progress.IndexedHeight()+3 < w.nodes[0].Progress.IndexedHeight() {
				return false
			}
		}
	}
	return started
}

// readNodes returns the totals of every node, in kB.
func (w *wan) readNodes() []wanNodeResult {
	totals := make([]wanNodeResult, len(w.nodes))
	for i, host := range w.hosts {
		traffic := host.Traffic()
		totals[i] = wanNodeResult{Upload: float64(traffic.Sent) / 1000, Download: float64(traffic.Received) / 1000,
			Connections: traffic.Connections, Usage: w.machines[i].usage()}
		if w.nodes[i] != nil {
			totals[i].Indexed = float64(w.status(i).Bytes) / 1000
		}
	}
	return totals
}

// readCounters sums the running nodes' counters of sent frames, sent requests and problems.
func (w *wan) readCounters() map[string]float64 {
	sums := map[string]float64{}
	for _, node := range w.nodes {
		if node == nil {
			continue
		}
		families, err := node.Registry.Gather()
		w.must(err)
		for _, family := range families {
			for _, m := range family.GetMetric() {
				label := map[string]string{}
				for _, pair := range m.GetLabel() {
					label[pair.GetName()] = pair.GetValue()
				}
				if name := wanCounterName(family.GetName(), label); name != "" {
					sums[name] += m.GetCounter().GetValue()
				}
			}
		}
	}
	return sums
}

// wanCounterName returns the name under which a metric is reported, or "" if it is not reported.
func wanCounterName(metric string, label map[string]string) string {
	switch {
	case metric == "espresso_p2p_frames_total" && label["direction"] == "out":
		return "frames/" + label["class"]
	case metric == "espresso_p2p_requests_total" && label["side"] == "asked":
		return label["protocol"] + "/" + label["status"]
	case metric == "espresso_p2p_dropped_frames_total":
		return "dropped/" + label["reason"]
	case metric == "espresso_p2p_cuts_total":
		return "disconnected/" + label["reason"]
	case metric == "espresso_batch_rounds_total":
		return "batch round/" + label["round"]
	case metric == "espresso_batch_invalid_pieces_total":
		return "invalid pieces"
	case metric == "espresso_batch_delayed_views_total":
		return "delayed views"
	case strings.HasSuffix(metric, "eras_given_up_total"):
		return "era timeout/" + label["reason"]
	}
	return ""
}

func diskUsage(dir string) map[string]int64 {
	usage := map[string]int64{}
	_ = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return nil // The node may delete a file at any time.
		}
		if info, err := entry.Info(); err == nil {
			usage[filepath.Join(strings.TrimPrefix(filepath.Dir(path), dir), "*"+filepath.Ext(path))] += info.Size()
		}
		return nil
	})
	return usage
}

func processSeconds() float64 {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // It cannot fail for this process.
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano()).Seconds()
}

// diskMB returns the size of the node's data directory.
func (n wanNodeResult) diskMB() (total float64) {
	for _, size := range n.Disk {
		total += float64(size) / 1e6
	}
	return total
}

// spread returns the lowest, the median and the highest value that a function has for the nodes.
func (r wanResult) spread(value func(wanNodeResult) float64) (lowest, median, highest float64) {
	nodes := slices.SortedFunc(slices.Values(r.Nodes), func(a, b wanNodeResult) int {
		return cmp.Compare(value(a), value(b))
	})
	return value(nodes[0]), value(nodes[len(nodes)/2]), value(nodes[len(nodes)-1])
}

func (r wanResult) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %.0f kB/s (%.0f%% of the limit), median latency %.2f s, %.1f blocks/s\n", r.Phase,
		r.Throughput, 100*r.OfLimit, r.Latency, r.BlocksPerSecond)
	fmt.Fprintf(&b, "accepted %.0f kB/s, highest latency %.2f s, oldest pending %.2f s, longest gap %.2f s, at %v, "+
		"CPU %.1f s\n", r.Accepted, r.MaxLatency, r.OldestPending, r.LongestGap, r.Rank, r.CPUSeconds)
	_, upload, mostUpload := r.spread(func(n wanNodeResult) float64 { return n.Upload })
	leastDisk, disk, mostDisk := r.spread(wanNodeResult.diskMB)
	fmt.Fprintf(&b, "upload: median %.0f kB/s, highest %.0f kB/s (%.2f per ordered byte); "+
		"disk: lowest %.1f MB, median %.1f MB, highest %.1f MB\n", upload, mostUpload, mostUpload/r.Throughput,
		leastDisk, disk, mostDisk)
	if _, cpu, mostCPU := r.spread(func(n wanNodeResult) float64 { return n.Usage.CPU.Seconds() }); mostCPU > 0 {
		_, syncs, mostSyncs := r.spread(func(n wanNodeResult) float64 { return float64(n.Usage.Syncs) })
		fmt.Fprintf(&b, "modeled CPU time: median %.2f s, highest %.2f s; syncs: median %.0f, highest %.0f\n", cpu,
			mostCPU, syncs, mostSyncs)
	}
	if r.CaughtUp >= 0 {
		fmt.Fprintf(&b, "the nodes that started in this phase reached the tip after %.1f s\n", r.CaughtUp)
	}
	b.WriteString("per node and second:")
	for _, name := range slices.Sorted(maps.Keys(r.Counters)) {
		if r.Counters[name] > 0 {
			fmt.Fprintf(&b, " %s=%.2f", name, r.Counters[name])
		}
	}
	return b.String()
}
