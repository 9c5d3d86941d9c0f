package doctor

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/p2p"
)

func defaultChecker() *checker { return &checker{cfg: operator.DefaultConfig()} }

// expectFinding checks the grade of the only finding, and that its text contains want.
func expectFinding(t *testing.T, name string, c *checker, grade Grade, want string) {
	t.Helper()
	if all := c.report.Findings; len(all) != 1 || all[0].Grade != grade || !strings.Contains(all[0].String(), want) {
		t.Errorf("%s: got %v, want %s with %q", name, all, grade, want)
	}
}

func failedDial(ip string, err error) visit {
	return visit{err: &net.OpError{Op: "dial", Addr: &net.TCPAddr{IP: net.ParseIP(ip)}, Err: err}}
}

func TestReportVisitsGivesOneRemedyPerCause(t *testing.T) {
	const v4, v6 = "192.0.2.1", "2001:db8::1"
	silent, noRoute := failedDial(v4, os.ErrDeadlineExceeded), failedDial(v4, syscall.ENETUNREACH)
	mtu := visit{err: fmt.Errorf("TLS handshake: %w", context.DeadlineExceeded)}
	good := visit{Visit: p2p.Visit{RoundTrip: time.Millisecond}}
	noDNS, noName := failedDial("", &net.DNSError{}), failedDial("", &net.DNSError{IsNotFound: true})
	offline, online, only6 := lineFacts{v4: true}, lineFacts{v4: true, works: true}, lineFacts{v6: true, works: true}
	for name, c := range map[string]struct {
		visits []visit
		facts  lineFacts
		quorum bool
		grade  Grade
		want   string
	}{
		"MTU black hole":    {[]visit{mtu, silent, silent}, offline, false, Fault, "MTU"},
		"dead line":         {[]visit{silent, silent}, offline, false, Fault, "line is down"},
		"no default route":  {[]visit{noRoute}, offline, false, Fault, "line is down"},
		"route just lost":   {[]visit{noRoute}, online, false, Fault, "line is down"},
		"no address at all": {[]visit{noRoute}, lineFacts{}, false, Fault, "line is down"},
		"dead router":       {[]visit{failedDial(v4, syscall.EHOSTUNREACH)}, offline, false, Fault, "line is down"},
		"filtered":          {[]visit{silent}, online, false, Fault, "allow outgoing"},
		"local firewall":    {[]visit{failedDial(v4, syscall.EPERM)}, offline, false, Fault, "allow outgoing"},
		"refused":           {[]visit{failedDial(v4, syscall.ECONNREFUSED)}, online, false, Fault, "are stopped"},
		"DNS":               {[]visit{noDNS}, online, false, Fault, "resolv.conf"},
		"other network":     {[]visit{{err: p2p.ErrOlder}}, online, false, Fault, "deployment file"},
		"no IPv6":           {[]visit{failedDial(v6, syscall.ENETUNREACH)}, offline, false, Fault, "no IPv6"},
		"IPv6 with quorum":  {[]visit{good, noRoute, noRoute}, only6, true, OK, "no IPv4"},
		"IPv6, no node":     {[]visit{good, noRoute, noRoute}, only6, false, Warning, "no IPv4"},
		"IPv6, inbound":     {[]visit{noRoute}, only6, true, Warning, "no IPv4"},
		"a peer's MTU":      {[]visit{good, good, mtu}, online, false, OK, "2 of 3"},
		"MTU, a near peer":  {[]visit{good, mtu, mtu}, online, false, Warning, "lower the MTU"},
		"a peer's old name": {[]visit{good, good, noName}, online, false, OK, "2 of 3"},
		"DNS, some names":   {[]visit{good, good, noDNS}, online, false, Warning, "resolv.conf"},
		"offline peers":     {[]visit{good, silent}, online, false, OK, "1 of 2"},
	} {
		doctor := defaultChecker()
		doctor.reportVisits(c.visits, c.facts, c.quorum)
		expectFinding(t, name, doctor, c.grade, c.want)
		if text := doctor.report.Findings[0].Cure; strings.Contains(text, "allow out") != (c.want == "allow outgoing") {
			t.Errorf("%s: %s", name, text)
		}
	}
}

func TestViewTimeoutIsComparedIfSomeOperatorsRespond(t *testing.T) {
	c := defaultChecker()
	c.deployment = new(deploy.Deployment)
	noRoute := failedDial("2001:db8::1", syscall.ENETUNREACH)
	c.reportVisits([]visit{{}, {}, noRoute}, lineFacts{v4: true, works: true}, false)
	c.report.Findings = nil
	c.checkTiming(t.Context())
	expectFinding(t, "no members", c, Unknown, "too few operators report theirs")
}

// Just after the line has failed, the node still counts its dead connections.
func TestLineFactsWaitForTheNodeToNoticeAnOutage(t *testing.T) {
	var requests atomic.Int64
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		json.NewEncoder(w).Encode(schema.Status{Peers: max(0, 2-int(requests.Add(1)))})
	}))
	defer api.Close()
	c := &checker{node: new(schema.Status), deployment: new(deploy.Deployment)}
	c.cfg.API.Listen = api.Listener.Addr().String()
	if c.lineFacts(t.Context(), false).works || requests.Load() != 2 {
		t.Errorf("want a failed line after 2 requests, got %d requests", requests.Load())
	}
}

func TestReportReachabilityFollowsTheMajority(t *testing.T) {
	open, closed := visit{Visit: p2p.Visit{Answers: "own"}}, visit{Visit: p2p.Visit{Closed: true}}
	taken := visit{Visit: p2p.Visit{Answers: "other"}}
	for want, visits := range map[Grade][]visit{OK: {taken, open, open}, Fault: {open, closed, closed},
		Unknown: {open, closed, {}}} {
		c := defaultChecker()
		c.reportReachability(visits, ownSocket{}, "own")
		expectFinding(t, fmt.Sprint(visits), c, want, "")
	}
}

func TestReportBandwidthOnlyWarnsOfAMeasuredSlowLine(t *testing.T) {
	for _, c := range []struct {
		mbit  float64
		err   error
		grade Grade
		want  string
	}{
		{5, nil, Warning, "too slow"}, {0, nil, Warning, "too slow"}, {44, nil, OK, "44 Mbit/s up"},
		{300, nil, OK, "over 100"}, {11, p2p.ErrOlder, Unknown, "much faster"}, {0, p2p.ErrBusy, Unknown, "busy"},
	} {
		doctor := defaultChecker()
		doctor.reportBandwidth(c.mbit*1e6/8, 0, c.err)
		expectFinding(t, fmt.Sprint(c.mbit), doctor, c.grade, c.want)
	}
}

func TestReportBandwidthBlamesASlowDownloadFirst(t *testing.T) {
	doctor := defaultChecker()
	doctor.reportBandwidth(19e6/8, 2e6/8, nil)
	expectFinding(t, "2 Mbit/s down", doctor, Warning, "the download is too slow")
	doctor = defaultChecker()
	doctor.reportBandwidth(3e6/8, 0, nil)
	expectFinding(t, "no download finished", doctor, Warning, "the download is too slow")
}

func TestCheckCongestionWarnsUnlessEveryUserGetsBBR(t *testing.T) {
	for algorithms, grade := range map[string]Grade{"bbr reno bbr": OK, "bbr": OK, "bbr reno": Warning,
		"cubic reno cubic": Warning} {
		c, names := defaultChecker(), strings.Fields(algorithms)
		c.Machine.Congestion = func() (string, []string, error) { return names[0], names[1:], nil }
		c.checkCongestion(t.Context())
		expectFinding(t, algorithms, c, grade, names[0])
	}
}

func TestAdviceForNamesTheFirstCause(t *testing.T) {
	for _, c := range []struct{ reasons, peersRemedy, want string }{
		{"chain storage", "", "follows from `storage`"},
		{"signing era", "", "follows from `era`"},
		{"network clock", "", "follows from `clock`"},
		{"network", lineRemedy, "line is down"},
		{"socket network", lineRemedy, "line is down"},
		{"socket network", "", "detail"},
		{"storage chain", "", "detail"},
	} {
		var all []schema.CheckReason
		for reason := range strings.FieldsSeq(c.reasons) {
			all = append(all, schema.CheckReason{Reason: reason, Detail: "detail"})
		}
		if got := (&checker{peersRemedy: c.peersRemedy}).adviceFor(all[0], all); !strings.Contains(got, c.want) {
			t.Errorf("%s: %s", c.reasons, got)
		}
	}
}

func TestRunStepAbandonsABlockedCheck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		release := make(chan struct{})
		block := func(c *checker, _ context.Context) {
			<-release
			c.ok("late", "")
		}
		network, disk, began := defaultChecker(), defaultChecker(), time.Now()
		network.runStep(t.Context(), step{"peers", block, time.Minute, ""})
		for range 5 {
			disk.runStep(t.Context(), step{"disk speed", block, localTimeout, "/vault"})
		}
		if took := time.Since(began); took > time.Minute+localTimeout+2*stepGrace {
			t.Errorf("it took %s", took)
		}
		close(release)
		synctest.Wait()
		expectFinding(t, "network", network, Unknown, "did not finish")
		expectFinding(t, "disk", disk, Fault, "/vault does not respond")
	})
}
