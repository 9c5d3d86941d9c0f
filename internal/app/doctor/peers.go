package doctor

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

const (
	maxVisits = 8
	// expansion is the maximum number of bytes that a leader uploads per byte of payload. See
	// docs/internals/tiramisu.md.
	expansion = 3.9
	// homeUplink is the least that a 50 Mbit/s uplink is measured at, in bytes per second. It is enough for a loaded
	// chain, whose transactions travel in batches instead of in the leader's upload.
	homeUplink = 40e6 / 8
)

// visit is the result of probing one other operator.
type visit struct {
	p2p.Visit
	err error
}

// checkPeers probes other operators to measure their reachability, latency and bandwidth, and asks them to dial back to
// this machine.
func (c *checker) checkPeers(ctx context.Context) {
	visitor, err := c.newVisitor()
	if err != nil {
		c.record("port", Fault, err.Error(), "stop the process that uses the port, or change p2p.listen and register "+
			"the new address with `espresso operator socket`")
		return
	}
	defer func() { _ = visitor.Close() }()
	peers := c.peersToVisit()
	if len(peers) == 0 {
		c.unknown("peers", "no other operators are known")
		return
	}
	own, visits := c.findOwnSocket(ctx), make([]visit, len(peers))
	var all sync.WaitGroup
	for i, p := range peers {
		all.Go(func() { visits[i].Visit, visits[i].err = visitor.Visit(ctx, p, own.targets[i%len(own.targets)]) })
	}
	all.Wait()
	reached := c.reportVisits(visits)
	if len(reached) > 0 {
		c.reportReachability(reached, own, c.identity(visitor))
		c.reportBandwidth(reached)
	}
}

// newVisitor returns the client that probes peers. Unless the node is running, it listens on the node's p2p port, so
// that peers can dial back.
func (c *checker) newVisitor() (*p2p.Visitor, error) {
	listen := c.cfg.P2P.Listen
	if c.node != nil {
		listen = nil
	}
	v, err := p2p.NewVisitor(listen, c.deployment.Domain(), c.members, c.Machine.Now)
	if errors.Is(err, syscall.EADDRINUSE) {
		return nil, fmt.Errorf("another process is using the port of p2p.listen, and no node responds at api.listen: "+
			"%w", err)
	}
	return v, err
}

// identity returns the peer ID that should respond at this machine's p2p address, or "" if it is unknown.
func (c *checker) identity(v *p2p.Visitor) string {
	if c.node == nil {
		return v.ID()
	}
	id, err := p2p.ReadID(filepath.Join(c.cfg.DataDir, "identity"))
	if err != nil {
		return ""
	}
	return id
}

// peersToVisit returns a random sample of at most maxVisits other operators.
func (c *checker) peersToVisit() []p2p.Peer {
	var out []p2p.Peer
	for i, m := range c.members {
		if !c.isSelf(m.Operator) {
			out = append(out, p2p.Peer{Operator: m.Operator, Socket: c.sockets[i]})
		}
	}
	rand.Shuffle(len(out), func(i, j int) { out[i], out[j] = out[j], out[i] })
	return out[:min(maxVisits, len(out))]
}

func (c *checker) isSelf(operator types.Address) bool {
	return c.status != nil && strings.EqualFold(c.status.Operator, operator.String())
}

func (c *checker) reportVisits(visits []visit) (reached []p2p.Visit) {
	var trips []time.Duration
	var last error
	for _, v := range visits {
		if v.err != nil && !errors.Is(v.err, p2p.ErrOlder) && !errors.Is(v.err, p2p.ErrBusy) {
			last = v.err
			continue
		}
		reached, trips = append(reached, v.Visit), append(trips, v.RoundTrip)
		c.ahead = append(c.ahead, v.Ahead)
	}
	if len(reached) == 0 {
		c.record("peers", Fault, fmt.Sprintf("none of %d operators responded; last error: %v", len(visits), last),
			"allow outgoing TCP connections to any port, and check that the deployment file is for your network")
		return nil
	}
	slices.Sort(trips)
	trip, grade := trips[len(trips)/2], OK
	if trip > c.cfg.Consensus.ViewTimeout/8 {
		grade = Warning
	}
	c.record("peers", grade, fmt.Sprintf("%d of %d operators responded, with a median round trip of %s", len(reached),
		len(visits),
		trip.Round(time.Millisecond/10)), "votes will arrive late: move the node closer to the other operators, or "+
		"use a connection with lower latency")
	return reached
}

// reportBandwidth checks that the node has the recommended uplink, or could upload a full block within half a view
// timeout.
func (c *checker) reportBandwidth(visits []p2p.Visit) {
	const check = "bandwidth"
	var up, down float64
	for _, v := range visits {
		up, down = up+v.Up, down+v.Down
	}
	if up == 0 {
		c.unknown(check, "no reachable operator runs a release that supports the measurement")
		return
	}
	grade, block := OK, float64(c.cfg.Payload.MaxBytes)*expansion
	if up < homeUplink && block/up > c.cfg.Consensus.ViewTimeout.Seconds()/2 {
		grade = Warning
	}
	c.record(check, grade, fmt.Sprintf("%s up, %s down; uploading a full block takes %.1f s", megabits(up),
		megabits(down),
		block/up), "the upload is too slow: lower payload.max_bytes, configure relays, or use a faster connection")
}

// megabits formats a speed in bytes per second as Mbit/s. It caps the result, because a transfer of one megabyte cannot
// measure a faster link.
func megabits(speed float64) string {
	const most = 1000
	if m := speed * 8 / 1e6; m < most {
		return fmt.Sprintf("%.0f Mbit/s", m)
	}
	return fmt.Sprintf("over %d Mbit/s", most)
}
