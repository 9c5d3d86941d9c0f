package doctor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/progress"
)

const (
	// maxVisits is the number of operators that are probed at once. That usually suffices.
	maxVisits = 8
	// maxCandidates limits the search for an operator with this machine's IP version.
	maxCandidates = 256
)

// visit is the result of probing one other operator.
type visit struct {
	p2p.Visit
	peer p2p.Peer
	err  error
}

// responded reports whether the operator has proved its identity. It may have declined the other tests.
func (v visit) responded() bool {
	return v.err == nil || v.RoundTrip > 0 && (errors.Is(v.err, p2p.ErrOlder) || errors.Is(v.err, p2p.ErrBusy))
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
		c.reportNoPeers()
		return
	}
	own := c.findOwnSocket(ctx)
	var visits []visit
	// A dial fails at once if this machine lacks the IP version, so further operators are tried in that case.
	for sample := range slices.Chunk(peers, maxVisits) {
		more := make([]visit, len(sample))
		var all sync.WaitGroup
		for i, p := range sample {
			more[i].peer = p
			all.Go(func() { more[i].Visit, more[i].err = visitor.Visit(ctx, p, own.targets[i%len(own.targets)]) })
		}
		all.Wait()
		visits = append(visits, more...)
		if slices.ContainsFunc(more, func(v visit) bool { return !causeOf(v).lacksIPVersion() }) {
			break
		}
	}
	facts := c.lineFacts(ctx, slices.ContainsFunc(visits, visit.responded))
	if reached := c.reportVisits(visits, facts, c.hasQuorum(ctx)); len(reached) > 0 {
		c.reportReachability(reached, own, c.identity(visitor))
		c.checkBandwidth(ctx, visitor, reached)
	}
}

// reportNoPeers reports that there is no operator to visit.
func (c *checker) reportNoPeers() {
	if !c.silent || c.ethereum != nil || c.node == nil || c.node.Peers > 0 {
		c.unknown("peers", "no other operators are known")
		return
	}
	c.peersRemedy = lineRemedy
	c.record("peers", Fault, "the node has no peers, and no Ethereum endpoint responds", lineRemedy)
}

// hasQuorum reports whether the node is running, and has the peers that its role needs. In a mesh, those are a
// quorum of the stake.
func (c *checker) hasQuorum(ctx context.Context) bool {
	if c.node == nil {
		return false
	}
	health, err := NodeHealth(ctx, c.cfg.API.Listen)
	return err == nil && !slices.ContainsFunc(health.Reasons, func(r schema.CheckReason) bool {
		return r.Reason == string(progress.Network)
	})
}

// newVisitor returns the client that probes peers. Unless the node is running, it listens on the node's p2p port, so
// that peers can dial back.
func (c *checker) newVisitor() (*p2p.Visitor, error) {
	listen := c.cfg.P2P.Listen
	if c.node != nil {
		listen = nil
	}
	v, err := p2p.NewVisitor(listen, c.deployment.Domain(), c.members, c.Machine.Now)
	if errors.Is(err, syscall.EADDRINUSE) && c.stalled != "" { // The disk may have blocked the node's API.
		return p2p.NewVisitor(nil, c.deployment.Domain(), c.members, c.Machine.Now)
	}
	if errors.Is(err, syscall.EADDRINUSE) {
		return nil, fmt.Errorf("another process is using the port of p2p.listen, and no node responds at api.listen: "+
			"%w", err)
	}
	return v, err
}

// identity returns the peer ID that should respond at this machine's p2p address, or "" if it is unknown.
func (c *checker) identity(v *p2p.Visitor) string {
	if len(v.Listens()) > 0 {
		return v.ID()
	}
	if c.stalled != "" {
		return ""
	}
	id, err := p2p.ReadID(filepath.Join(c.cfg.DataDir, "identity"))
	if err != nil {
		return ""
	}
	return id
}

// peersToVisit returns a random sample of the other operators that have a socket.
func (c *checker) peersToVisit() []p2p.Peer {
	var out []p2p.Peer
	for i, m := range c.members {
		if c.sockets[i] != "" && !c.isSelf(m.Operator) {
			out = append(out, p2p.Peer{Operator: m.Operator, Socket: c.sockets[i]})
		}
	}
	rand.Shuffle(len(out), func(i, j int) { out[i], out[j] = out[j], out[i] })
	return out[:min(len(out), maxCandidates)]
}

func (c *checker) isSelf(operator types.Address) bool {
	return c.status != nil && strings.EqualFold(c.status.Operator, operator.String())
}

// reportVisits reports how many operators responded, and why the others did not. It returns the visits with a response,
// the nearest first. quorum is whether the running node has one, possibly over inbound or relayed connections.
func (c *checker) reportVisits(visits []visit, facts lineFacts, quorum bool) (reached []visit) {
	var count [causes]int
	var example [causes]error
	for _, v := range visits {
		if v.responded() {
			reached, c.ahead = append(reached, v), append(c.ahead, v.Ahead)
			continue
		}
		why := facts.narrow(causeOf(v))
		count[why], example[why] = count[why]+1, v.err
	}
	var failures string
	for why, n := range count {
		if n > 0 {
			failures += fmt.Sprintf("; for %d, %s", n, diagnoses[why].found)
		}
	}
	main := mainCause(count)
	if len(reached) == 0 {
		grade := Warning
		if !quorum {
			grade, c.peersRemedy = Fault, diagnoses[main].remedy
		}
		c.record("peers", grade, fmt.Sprintf("none of %d operators responded%s; last error: %v", len(visits), failures,
			example[main]), diagnoses[main].remedy)
		return nil
	}
	slices.SortFunc(reached, func(a, b visit) int { return cmp.Compare(a.RoundTrip, b.RoundTrip) })
	trip, grade, remedy := reached[len(reached)/2].RoundTrip, OK, ""
	switch {
	case trip > c.cfg.Consensus.ViewTimeout/8:
		grade, remedy = Warning, "votes will arrive late: if another program fills the line, limit it or enable SQM "+
			"on the router; otherwise move the node closer to the other operators, or use a connection with lower "+
			"latency"
	case !quorum && isOwnFault(main, example[main], count[main], len(visits)):
		grade, remedy = Warning, diagnoses[main].remedy
		c.peersRemedy = remedy
	}
	c.record("peers", grade, fmt.Sprintf("%d of %d operators responded, with a median round trip of %s%s", len(reached),
		len(visits), trip.Round(time.Millisecond/10), failures), remedy)
	return reached
}

// isOwnFault reports whether this machine is the likely reason that some of the visits failed, although others
// succeeded. The remaining failures are usually on the side of the operators that were visited.
func isOwnFault(why cause, example error, failed, visits int) bool {
	var lookup *net.DNSError
	switch {
	case why == causeMTU: // This machine's own line would lose large packets on most paths.
		return 2*failed > visits
	case errors.As(example, &lookup) && lookup.IsNotFound: // DNS works, and the registered name does not exist.
		return false
	default:
		return 3*failed >= visits && (why.lacksIPVersion() || why == causeDNS)
	}
}

// mainCause returns the most common cause. Any lost large packet takes precedence if other connections only time out,
// because that is normal for operators with closed ports. Likewise, names cannot be resolved if the line is down.
func mainCause(count [causes]int) cause {
	main := cause(slices.Index(count[:], slices.Max(count[:])))
	switch {
	case count[causeMTU] > 0 && (main == causeLine || main == causeFiltered):
		return causeMTU
	case count[causeLine] > 0 && main == causeDNS:
		return causeLine
	default:
		return main
	}
}
