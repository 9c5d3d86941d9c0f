package tcpbench

import (
	"fmt"
	"time"
)

// This file has the faults of lines and home routers.

// breakLines gives the operators' lines a fault until the repair.
func (s *trial) breakLines(l line, operators ...int) {
	s.router.setLine(l, operators...)
	s.onRepair(func() { s.router.setLine(line{}, operators...) })
}

// observe lets the load run for a while, and logs its latency.
func (s *trial) observe(name string, duration time.Duration) {
	s.Helper()
	start := time.Now()
	time.Sleep(duration)
	s.logLatency(name, start)
}

// noFault is the control for the other scenarios.
func noFault(s *trial) {
	s.observe("no fault", 5*time.Second)
	s.expectVotes("no fault", everyone...)
	s.diagnose()
}

// shortOutage ends before the doctor could finish, so the doctor runs afterward.
func shortOutage(s *trial) {
	s.breakLines(line{offline: true}, subject)
	time.Sleep(5 * time.Second)
	s.repair()
	s.expectVotes("after 5 s offline", subject)
	s.settle()
	s.diagnose()
}

// outage drops all packets of some operators for the given time, or until the doctor has finished.
func outage(duration time.Duration, operators ...int) func(*trial) {
	return func(s *trial) {
		s.breakLines(line{offline: true}, operators...)
		s.checkDoctors() // It starts before the node has noticed the outage.
		s.checkHealth()
		time.Sleep(duration - time.Since(s.began))
		s.repair()
		s.expectVotes(fmt.Sprintf("after %.0f s offline", time.Since(s.began).Seconds()), operators...)
	}
}

// oneWayPartition drops the packets from the subject to operator 1. They must reconnect through another operator.
func oneWayPartition(s *trial) {
	s.breakLines(line{blocked: map[int]bool{1: true}}, subject)
	s.observe("during the partition", 15*time.Second)
	s.settle()
	s.expectVotes("during the partition", everyone...)
	s.diagnose()
}

func packetLoss(s *trial) {
	for _, percent := range []float64{0.5, 2, 5} {
		s.breakLines(line{loss: percent / 100}, everyone...)
		s.observe(fmt.Sprintf("%v%% loss", percent), 8*time.Second)
	}
	s.expectVotes("with 5% loss", everyone...)
	s.diagnose()
}

func jitter(s *trial) {
	s.breakLines(line{jitter: 60 * time.Millisecond}, everyone...)
	s.observe("60 ms of jitter", 8*time.Second)
	s.expectVotes("with jitter", everyone...)
	s.diagnose()
}

// largeLoad has transactions that do not fit into one packet.
var largeLoad = load{3, 4000}

// mtuBlackHole drops large packets without an ICMP message, as a misconfigured tunnel does.
func mtuBlackHole(s *trial) {
	s.ledger.setLoad(largeLoad)
	s.breakLines(line{maxPacket: 1420}, subject)
	s.diagnose()
	s.repair()
	s.expectVotes("after the repair", subject)
}

// smallMTU gives a home the smallest MTU that IPv6 allows. Its router reports larger packets to their senders.
func smallMTU(s *trial) {
	home := s.sites[subject]
	setMTU := func(bytes int) {
		home.host.sh(s.T, "ip link set lan mtu %d", bytes)
		home.edge.sh(s.T, "ip link set lan mtu %d", bytes)
	}
	s.ledger.setLoad(largeLoad)
	setMTU(1280)
	s.onRepair(func() { setMTU(1500) })
	s.observe("an MTU of 1280", 8*time.Second)
	s.expectVotes("with an MTU of 1280", subject)
	s.diagnose()
}

// setConntrack changes a setting of a home router's connection tracking until the repair.
func (s *trial) setConntrack(operator int, name string, value, usual int) {
	const script = "echo %d >/proc/sys/net/netfilter/nf_conntrack_%s"
	s.sites[operator].edge.sh(s.T, script, value, name)
	s.onRepair(func() { s.sites[operator].edge.sh(s.T, script, usual, name) })
}

// makeStrict makes a home router drop the packets of connections that it does not know. By default, Linux creates a new
// mapping for them.
func (s *trial) makeStrict(operator int) { s.setConntrack(operator, "tcp_loose", 0, 1) }

func (s *trial) forgetMappings(operator int) { s.sites[operator].edge.sh(s.T, "conntrack -F") }

func routerRestart(strict bool) func(*trial) {
	return func(s *trial) {
		if strict {
			s.makeStrict(subject)
		}
		s.forgetMappings(subject)
		s.expectVotes("after the router's restart", subject)
		s.settle()
		s.diagnose()
	}
}

// idleMappings lets a router forget each connection that is idle for 10 seconds, on a chain without load.
func idleMappings(s *trial) {
	s.makeStrict(subject)
	s.setConntrack(subject, "tcp_timeout_established", 10, 432_000)
	s.ledger.setLoad(load{})
	time.Sleep(25 * time.Second)
	s.ledger.setLoad(lightLoad)
	s.expectVotes("after 25 s without load", subject)
	s.diagnose()
}

// closedPorts removes the port forwarding of some homes, and ends their connections.
func closedPorts(operators ...int) func(*trial) {
	return func(s *trial) {
		for _, i := range operators {
			s.makeStrict(i)
			s.sites[i].forwardPort(s.T, false)
			s.onRepair(func() { s.sites[i].forwardPort(s.T, true) })
			s.forgetMappings(i)
		}
		s.expectVotes("with closed ports", operators...)
		s.checkHealth()
		s.settle()
		s.checkDoctors()
		for _, i := range operators {
			s.expectLog(i, "other operators cannot connect")
		}
	}
}

// newAddress gives a home another public address, while its registered socket keeps the old one.
func newAddress(s *trial) {
	move := func(to string) {
		s.router.assign(to, subject)
		s.sites[subject].edge.sh(s.T, "ip -4 address flush dev wan; ip address add %s/24 dev wan; conntrack -F", to)
	}
	move(s.ipv4(100))
	s.onRepair(func() { move(s.ipv4(subject)) })
	s.expectVotes("with a new address", subject)
	s.settle()
	s.diagnose()
	s.repair()
	s.expectVotes("with the old address", subject)
}
