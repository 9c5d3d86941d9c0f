package simulation

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/internal/testutil/simnet"
	"github.com/espresso-avs/espresso/operator/epochs"
)

// This file has the events in which a line, a disk or a processor stops responding without an error.

var simDirections = map[string]simnet.Direction{
	"": simnet.BothWays, "incoming": simnet.Incoming, "outgoing": simnet.Outgoing,
}

// dropConnections lasts for the time that the node has for replacing its connections.
func (o *simOperator) dropConnections(e simEvent) {
	direction, known := simDirections[e.Direction]
	if !known {
		o.s.failf("unknown direction %q; use incoming or outgoing, or omit it for both", e.Direction)
	}
	o.s.sleepUntil(func() bool { return o.serving() != nil && o.process.view.Status().Peers > 0 })
	o.s.hosts[o.index].DropConnections(direction)
	o.lineFaults++
	o.s.updateExcuses()
	o.s.sleep(simNoticeLimit)
	o.lineFaults--
}

// takeOffline cuts the machine off from its peers, its users and Ethereum.
func (o *simOperator) takeOffline(e simEvent) {
	o.s.during(e, func(on bool) {
		change := map[bool]int{true: 1, false: -1}[on]
		o.lineFaults += change
		o.s.hosts[o.index].SetOffline(o.outages.Add(int32(change)) > 0)
	})
}

// simL1Line carries an operator's requests to Ethereum, and holds them back while the operator is offline.
type simL1Line struct {
	*http.Client
	o *simOperator
}

func (l simL1Line) RoundTrip(r *http.Request) (*http.Response, error) {
	for l.o.outages.Load() > 0 {
		if err := clock.Sleep(r.Context(), time.Second); err != nil {
			return nil, err
		}
	}
	return l.Transport.RoundTrip(r)
}

// stallDisk ends early if the node is stopped, as a reboot would end the stall. It spares the store, because Pebble
// holds a sync.Mutex while it waits for its log. It also spares the vault of a remote signer, which has its own disk.
func (o *simOperator) stallDisk(e simEvent) {
	s, spared := o.s, []string{"store"}
	if s.scenario.Operators[o.index].Signer {
		spared = append(spared, "vault")
	}
	s.sleepUntil(func() bool { return o.serving() != nil && !o.stalled })
	p, began, resume := o.process, time.Now(), o.disk.Stall(spared...)
	o.stalled = true
	s.updateExcuses()
	for checked := 0; o.serving() == p && time.Since(began) < time.Duration(e.For)*time.Second; {
		if s.sleep(time.Second); time.Since(began) > simNoticeLimit+time.Duration(checked)*5*time.Second {
			checked++
			o.checkStallIsReported(p)
		}
	}
	resume()
	o.stalled = false
}

// checkStallIsReported uses the API as a load balancer and a user would, unless another fault prevents that.
func (o *simOperator) checkStallIsReported(p *simProcess) {
	s := o.s
	isReachable := func() bool { return o.serving() == p && o.lineFaults == 0 && time.Since(o.cutOff) > simNoticeLimit }
	if !isReachable() {
		return
	}
	tx := s.newTx(simOrdinary, simNamespaces[simOrdinary], 100)
	body, err := json.Marshal(map[string]any{"namespace": tx.Namespace, "payload": tx.Data})
	s.must(err)
	storage, users := `"storage"`, httpx.NewClient(httpx.ClientOptions{NoKeepAlive: true})
	for _, c := range []struct {
		httpx.Request
		reason string
	}{
		{httpx.Request{Path: "/healthz"}, storage},
		{httpx.Request{Path: "/readyz"}, storage},
		{httpx.Request{Path: "/v0/submit/submit", Method: http.MethodPost, JSON: body},
			fmt.Sprintf("%q", schema.ReasonUnavailable)},
	} {
		var response *httpx.Response
		c.URL = o.url()
		ctx, cancel := context.WithTimeout(s.t.Context(), simNoticeLimit/2)
		s.withoutTurn(func() { response, err = httpx.Fetch(ctx, users, c.Request, 1<<16) })
		switch cancel(); {
		case !isReachable():
			return
		case err != nil:
			s.failf("node %d does not respond to %s while its disk has stalled: %v", o.index, c.Path, err)
		case response.StatusCode != http.StatusServiceUnavailable || !bytes.Contains(response.Body, []byte(c.reason)):
			s.failf("the disk of node %d has stalled, but %s returns %s %s, want 503 with the reason %s", o.index,
				c.Path, response.Status, response.Body, c.reason)
		}
	}
	s.counts[simStallChecks]++
}

// checkOutageIsReported runs every second. A node that cannot reach a quorum must fail the reason `network`.
// It has more time unless it is offline, because it cannot tell a lost peer from a slow one at once.
func (o *simOperator) checkOutageIsReported(p *simProcess) {
	if p.quorate.IsZero() || o.canReachQuorum(p) {
		p.quorate = time.Now()
	}
	if o.outages.Load() == 0 {
		o.online = time.Now()
	}
	if lost := time.Since(p.quorate); lost <= simLostPeerLimit && min(lost, time.Since(o.online)) <= simNoticeLimit {
		return
	}
	if o.s.counts[simOutageChecks]++; !p.fails("network") {
		o.s.failf("node %d has not reached a quorum for %.0f s, but only reports %q", o.index,
			time.Since(p.quorate).Seconds(), p.problems())
	}
}

// canReachQuorum reports whether the network allows connections to a quorum of the node's own epoch. For a hub, each
// other hub counts for the groups that it serves. A leaf only needs one of its hubs.
func (o *simOperator) canReachQuorum(p *simProcess) bool {
	table, known := p.node.Tables.Table(p.node.Progress.Epoch())
	if !known {
		return true
	}
	reaches := func(i types.OperatorIndex) bool {
		return slices.ContainsFunc(o.s.operators, func(peer *simOperator) bool {
			return peer != o && peer.member.Operator == table.Operator(i) && peer.process != nil &&
				peer.zone == o.zone && peer.outages.Load()+o.outages.Load() == 0
		})
	}
	if o.isLeaf(table) {
		return slices.ContainsFunc(epochs.HubsIn(table, o.member.Operator), reaches)
	}
	missing, hubs := table.Quorum(), table.Hubs()
	for i := range types.OperatorIndex(table.N()) {
		if table.Operator(i) == o.member.Operator || reaches(i) ||
			hubs != nil && slices.ContainsFunc(hubs.Of(hubs.GroupOf(i)), reaches) {
			missing -= min(missing, table.Member(i).Weight)
		}
	}
	return missing == 0
}

// runAlone runs an event while all members vote, and returns when they do so again. If another outage followed sooner,
// it could end the era of an operator that has stopped voting, and so hide that.
func (s *sim) runAlone(action func()) {
	allVote := func() bool {
		return !slices.ContainsFunc(s.operators, func(o *simOperator) bool {
			return o.isMember() && (time.Since(o.voting.unsettled) < simNoticeLimit ||
				!o.hasVotedSince(time.Now().Add(-simNoticeLimit/2)))
		})
	}
	s.sleepUntil(func() bool { return !s.alone && allVote() })
	s.alone = true
	action()
	s.sleepUntil(allVote)
	s.alone = false
}

// overload makes the machine far too slow. It ends early if the node is stopped.
func (o *simOperator) overload(e simEvent) {
	s := o.s
	s.sleepUntil(func() bool { return o.serving() != nil && !o.overloaded })
	p, ended := o.process, after(time.Duration(e.For)*time.Second)
	o.overloaded = true
	o.setHardware(e.Hardware)
	s.updateExcuses()
	s.sleepUntil(func() bool { return o.serving() != p || ended() })
	o.setHardware("")
	o.overloaded = false
}

// setHardware gives the machine its speed from the scenario, with the given changes.
func (o *simOperator) setHardware(changes string) {
	settings, err := o.s.setup.with(o.s.scenario.Operators[o.index].Hardware + "," + changes)
	o.s.must(err)
	o.s.must(errorIf(o.s.setup.isFree() && !settings.isFree(), "hardware needs a network that sets cpu or sync"))
	o.s.machines[o.index].setHardware(settings.hardware)
}
