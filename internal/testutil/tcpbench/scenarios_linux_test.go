package tcpbench

import "time"

// scenario is a fault, and what the operators must report about it. Without a diagnosis, all must stay healthy, and the
// subject's doctor must find nothing.
type scenario struct {
	name string
	run  func(*trial)
	want []diagnosis
}

// group is a list of scenarios that run one after another on one network.
type group struct {
	name      string
	adapt     func(*layout)
	alone     bool // The scenarios keep the processors busy, so no other group runs at the same time.
	scenarios []scenario
}

// subject is the operator that has the fault, unless a scenario names others.
const subject = 3

var everyone = []int{0, 1, 2, 3}

func twoHomes(l *layout) { l.homes = []int{2, 3} }

// at returns a diagnosis for the given operators.
func at(d diagnosis, operators ...int) []diagnosis {
	d.at = operators
	return []diagnosis{d}
}

type offsets = map[int]time.Duration

var groups = []group{
	{name: "outages", adapt: twoHomes, scenarios: []scenario{
		{"no-fault", noFault, nil},
		{"outage-5s", shortOutage, at(interrupted, subject)},
		{"outage-22s", outage(22*time.Second, subject), at(lineDown, subject)},
		{"outage-70s", outage(70*time.Second, subject), at(lineDown, subject)},
		{"two-offline", outage(22*time.Second, 2, 3), append(at(lineDown, 3, 2), at(othersDown, 0, 1)...)},
		{"one-way-partition", oneWayPartition, nil},
		{"kill-all", killAll, nil},
	}},
	{name: "ports", adapt: twoHomes, scenarios: []scenario{
		{"closed-port", closedPorts(subject), at(unreachable, subject)},
		{"two-closed-ports", closedPorts(2, 3), at(unreachable, 3, 2)},
		{"new-address", newAddress, at(unreachable, subject)},
	}},
	{name: "lines", adapt: twoHomes, scenarios: []scenario{
		{"router-restart", routerRestart(false), at(interrupted, subject)},
		{"strict-router-restart", routerRestart(true), at(interrupted, subject)},
		{"idle-mappings", idleMappings, nil},
		{"loss", packetLoss, at(lossy, subject)},
		{"jitter", jitter, nil},
		{"mtu-black-hole", mtuBlackHole, at(largePacketsLost, subject)},
		{"mtu-1280", smallMTU, nil},
	}},
	{name: "machines", adapt: func(l *layout) { l.homes, l.machines = []int{2, 3}, []int{2, 3} }, scenarios: []scenario{
		{"fsync-30ms", slowDisk(30 * time.Millisecond), at(diskIsSlow("warning"), subject)},
		{"fsync-300ms", slowDisk(300 * time.Millisecond), at(diskIsSlow("fault"), subject)},
		{"stalled-disk", stalledDisk, at(diskStalled, subject)},
		{"paused-log", pausedLog, at(interrupted, subject)},
		{"clocks-within-tolerance", wrongClocks(offsets{2: 4, 3: -4}, everyone...), at(clockDrifts, 3, 2)},
		{"clocks-8s-apart", wrongClocks(offsets{2: 8, 3: -8}, 0, 1), append(at(clockIs("behind"), 3),
			at(clockIs("ahead"), 2)...)},
		{"clock-20s-behind", wrongClocks(offsets{3: -20}, 0, 1, 2), at(clockIs("behind"), subject)},
		{"clock-300s-ahead", wrongClocks(offsets{3: 300}, 0, 1, 2), at(clockFarAhead, subject)},
		{"clock-300s-behind", wrongClocks(offsets{3: -300}, 0, 1, 2), at(clockIs("behind"), subject)},
	}},
	{name: "ipv6", adapt: func(l *layout) { l.ipv6, l.noIPv4 = []int{0, 3}, []int{3} }, scenarios: []scenario{
		{"ipv6-only", noFault, at(onlyIPv6, subject)},
	}},
	{name: "load", adapt: twoHomes, alone: true, scenarios: []scenario{
		{"blobs-with-loss", blobsWithLoss, at(lossy, subject)},
		{"uplink-1000-mbit", measuredUplink(1000, 100), nil},
		{"uplink-50-mbit", measuredUplink(50, 40), nil},
		{"uplink-5-mbit", measuredUplink(5, 3), at(uplinkIsSlow, subject)},
		{"shared-uplink", sharedUplink, at(uplinkIsFull, subject)},
		{"download-10-mbit", downloadLimit(10), nil},
		{"download-2-mbit", downloadLimit(2), at(downlinkIsSlow, subject)},
		{"api-limits", apiLimits, nil},
		{"submission-flood", floodSubmissions, at(diagnosis{}, 1)},
	}},
}

// These are the diagnoses of the scenarios.
var (
	// interrupted is a fault that may be over before the operator misses its quorum.
	interrupted = diagnosis{effects: []string{"network"}}
	lineDown    = diagnosis{reason: "network", detail: "quorum", effects: []string{"mempool"},
		doctor: []finding{{Check: "peers", Grade: "fault", Cure: "line is down"}}}
	othersDown = diagnosis{reason: "network", detail: "quorum",
		doctor: []finding{{Check: "node", Grade: "fault", Cure: "ask the other operators"}}}
	unreachable = diagnosis{reason: "socket", detail: "cannot connect", effects: []string{"network"},
		doctor: []finding{{Check: "reachable", Grade: "fault", Cure: "forward"}}}
	largePacketsLost = diagnosis{reason: "network", detail: "quorum",
		doctor: []finding{{Check: "peers", Grade: "fault", Cure: "MTU"}}}
	// The dual-stack operator has registered its IPv4 address, so it must dial the subject and relay for the others.
	onlyIPv6     = diagnosis{doctor: []finding{{Check: "peers", Grade: "warning", Cure: "give this machine IPv4"}}}
	uplinkIsSlow = diagnosis{doctor: []finding{{Check: "bandwidth", Grade: "warning", Cure: "upload is too slow"}}}
	uplinkIsFull = diagnosis{doctor: []finding{uplinkIsSlow.doctor[0],
		{Check: "peers", Grade: "warning", Cure: "another program"}}}
	// A full downlink can also lengthen the round trip.
	downlinkIsSlow = diagnosis{doctor: []finding{{Check: "bandwidth", Grade: "warning", Cure: "download is too slow"}},
		may: []finding{{Check: "peers", Grade: "warning", Cure: "fills the line"}}}
	// Loss lowers the speed that TCP reaches to about the least that the doctor accepts.
	lossy = diagnosis{may: uplinkIsSlow.doctor}
	// The stall can last over a minute, because the doctor waits for those of the other groups.
	diskStalled = diagnosis{reason: "storage", detail: "has stalled", effects: []string{"mempool"},
		doctor: []finding{{Check: "disk speed", Grade: "fault", Found: "does not respond"}}}
	// To such a clock, all blocks look old, including those of Ethereum.
	clockFarAhead = diagnosis{reason: "clock", detail: "ahead", effects: []string{"chain"},
		doctor: clockIs("ahead").doctor, may: []finding{{Check: "ethereum", Grade: "warning", Cure: "check the clock"}}}
	clockDrifts = diagnosis{doctor: []finding{{Check: "clock", Grade: "warning", Cure: "chrony"}}}
)

func diskIsSlow(grade string) diagnosis {
	return diagnosis{doctor: []finding{{Check: "disk speed", Grade: grade, Cure: "SSD"}}}
}

func clockIs(direction string) diagnosis {
	return diagnosis{reason: "clock", detail: direction,
		doctor: []finding{{Check: "clock", Grade: "fault", Found: direction, Cure: "chrony"}}}
}
