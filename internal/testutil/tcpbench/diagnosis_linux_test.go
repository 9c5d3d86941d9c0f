package tcpbench

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
)

// diagnosis is what some operators must report about a fault. Anything else that they report fails the scenario, as
// does any report by an operator without a diagnosis.
type diagnosis struct {
	at      []int     // The operators. The doctor runs at the first one.
	reason  string    // The reason for which /healthz must fail, or "" if none has to appear.
	detail  string    // A part of that reason's detail.
	effects []string  // The other reasons that the fault may cause. The doctor must report them as consequences.
	doctor  []finding // What the doctor must find, in addition to the failing health check.
	may     []finding // What the doctor may also find, depending on its measurements.
}

func (d *diagnosis) allows(reason string) bool {
	return reason == d.reason || slices.Contains(d.effects, reason)
}

// finding is a result of `operator doctor --json`. In a diagnosis, Found and Cure are parts of the text.
type finding struct{ Check, Grade, Found, Cure string }

func (f finding) matches(want finding) bool {
	return f.Check == want.Check && f.Grade == want.Grade && strings.Contains(f.Found, want.Found) &&
		strings.Contains(f.Cure, want.Cure)
}

// machineChecks are the doctor's checks of the machine that runs the test, which no scenario changes.
var machineChecks = []string{"disk space", "memory", "open files", "congestion"}

// These are the log messages about the quorum.
const (
	quorumLost     = "lost the connection to a quorum of operators"
	quorumRegained = "connected to a quorum of operators again"
)

// diagnosisAt returns the diagnosis that the scenario expects from an operator.
func (s *trial) diagnosisAt(operator int) *diagnosis {
	for i, d := range s.want {
		if slices.Contains(d.at, operator) {
			return &s.want[i]
		}
	}
	return new(diagnosis)
}

// reasons returns the detail of each reason for which a health check fails.
func (s *site) reasons(ctx context.Context, path string) map[string]string {
	var checks schema.Checks
	response, err := get(ctx, s.api+path)
	if err == nil {
		err = json.Unmarshal(response.body, &checks)
	}
	if err != nil {
		return map[string]string{"no response": err.Error()}
	}
	reasons := map[string]string{}
	for _, r := range checks.Reasons {
		reasons[r.Reason] = r.Detail
	}
	if (response.status == 200) != (len(reasons) == 0) {
		reasons["wrong status"] = string(response.body)
	}
	return reasons
}

// eraWatch judges the health reason `era`. If the operators end an era together, which a fault or a busy machine can
// rightly cause, that reason disappears at once. An operator that is alone keeps it until the others follow.
type eraWatch struct{ since time.Time }

// isMute takes the result of a health check, and reports whether `era` has been failing for longer than voteLimit.
func (w *eraWatch) isMute(reasons map[string]string, now time.Time) bool {
	if _, failing := reasons["era"]; !failing {
		w.since = time.Time{}
		return false
	}
	if w.since.IsZero() {
		w.since = now
	}
	return now.Sub(w.since) > voteLimit
}

func TestEraWatchOnlyReportsAnEraTimeoutThatLasts(t *testing.T) {
	var w eraWatch
	era, start := map[string]string{"era": "timed out"}, time.Now()
	for _, c := range []struct {
		second  time.Duration
		reasons map[string]string
		want    bool
	}{{0, era, false}, {1, nil, false}, {20, era, false}, {30, era, false}, {31, era, true}, {32, nil, false}} {
		if got := w.isMute(c.reasons, start.Add(c.second*time.Second)); got != c.want {
			t.Errorf("at second %d: got %v, want %v", c.second, got, c.want)
		}
	}
}

// watchHealth polls an operator until ctx ends. It logs each new reason, and fails if the fault does not explain it.
func (s *trial) watchHealth(ctx context.Context, site *site) {
	var era eraWatch
	for seen := map[string]bool{}; ; time.Sleep(500 * time.Millisecond) {
		restarting, settled := s.restarting.Load(), s.settled.Load()
		reasons := site.reasons(ctx, "/healthz")
		if ctx.Err() != nil {
			return
		}
		if !era.isMute(reasons, time.Now()) {
			delete(reasons, "era")
		}
		for reason, detail := range reasons {
			key := fmt.Sprint(reason, settled)
			if seen[key] || restarting || s.restarting.Load() {
				continue
			}
			seen[key] = true
			s.logf("operator %d reports %s: %s", site.index, reason, detail)
			if d := s.diagnosisAt(site.index); !d.allows(reason) || reason != d.reason && settled && s.settled.Load() {
				s.Errorf("operator %d blames %s, which is not the fault", site.index, reason)
			}
		}
	}
}

// settle waits until all operators have reconnected. From then until the repair, they may not report the effects of the
// fault anymore.
func (s *trial) settle() {
	if !await(recoveryLimit, func() bool {
		return !slices.ContainsFunc(s.sites, func(site *site) bool { return s.peers(site) < len(s.sites)-1 })
	}) {
		s.Error("the operators have not reconnected")
	}
	s.logf("all operators are connected")
	s.settled.Store(true)
	s.onRepair(func() { s.settled.Store(false) })
}

// diagnose checks the health reasons and then the doctor's advice, while the fault lasts.
func (s *trial) diagnose() {
	s.checkHealth()
	s.checkDoctors()
}

// checkHealth waits until each operator reports the reason of its diagnosis. An operator that cannot order or store
// transactions must also not be ready.
func (s *trial) checkHealth() {
	for _, d := range s.want {
		for _, i := range d.at {
			var reasons map[string]string
			if d.reason != "" && !await(recoveryLimit, func() bool {
				reasons = s.sites[i].reasons(s.Context(), "/healthz")
				return reasons[d.reason] != "" && strings.Contains(reasons[d.reason], d.detail)
			}) {
				s.Errorf("/healthz of operator %d has the reasons %q, want %s with %q", i, reasons, d.reason, d.detail)
			}
			reasons = s.sites[i].reasons(s.Context(), "/readyz")
			_, failing := reasons[d.reason]
			if want := d.reason == "network" || d.reason == "storage"; failing != want {
				s.Errorf("/readyz of operator %d has the reasons %q, but failing for %q should be %v", i, reasons,
					d.reason, want)
			}
		}
	}
}

// speedTest is held while a doctor may fill a line. Several at once would measure the machine's processors.
var speedTest sync.Mutex

// checkDoctors runs the doctor for each diagnosis, and returns the findings for the first.
func (s *trial) checkDoctors() []finding {
	s.diagnosed = true
	findings := make([][]finding, len(s.want))
	var all sync.WaitGroup
	for i := range s.want {
		all.Go(func() { findings[i] = s.checkDoctor(&s.want[i]) })
	}
	all.Wait()
	return findings[0]
}

func (s *trial) checkDoctor(d *diagnosis) []finding {
	if d.reason != "network" {
		speedTest.Lock()
		defer speedTest.Unlock()
	}
	site, want := s.sites[d.at[0]], slices.Clone(d.doctor)
	got := s.runDoctor(site)
	if d.reason != "" {
		want = append(want, finding{Check: "node", Grade: "fault", Found: "health check failed: " + d.reason})
	}
	for _, w := range want {
		if !slices.ContainsFunc(got, func(f finding) bool { return f.matches(w) }) {
			s.Errorf("the doctor of operator %d does not report %+v", site.index, w)
		}
	}
	for _, f := range got {
		reason, isHealth := strings.CutPrefix(f.Found, "health check failed: ")
		expected := slices.ContainsFunc(slices.Concat(want, d.may), f.matches) ||
			isHealth && reason == "era" || // watchHealth judges it.
			isHealth && d.allows(reason) && strings.Contains(f.Cure, "follows from")
		blames := (f.Grade == "warning" || f.Grade == "fault") && !slices.Contains(machineChecks, f.Check)
		if expected || blames || f.Check == "bandwidth" {
			s.logf("doctor of operator %d: %s, %s: %s", site.index, f.Check, f.Grade,
				strings.TrimSuffix(f.Found+" -> "+f.Cure, " -> "))
		}
		if blames && !expected {
			s.Errorf("the doctor of operator %d blames %s, which is not the fault", site.index, f.Check)
		}
	}
	return got
}

// runDoctor runs `operator doctor` on an operator's machine, checks its exit code, and returns its findings.
func (s *trial) runDoctor(site *site) []finding {
	ctx, cancel := context.WithTimeout(s.Context(), recoveryLimit)
	defer cancel()
	var out, failure bytes.Buffer
	doctor := exec.CommandContext(ctx, s.binary, "operator", "doctor", "--json", "--config", site.configFile)
	doctor.Stdout, doctor.Stderr = &out, &failure
	wait, err := site.launch(doctor)
	if err != nil {
		s.Errorf("start the doctor: %v", err)
		return nil
	}
	wait()
	var report struct {
		Grade    string
		Findings []finding
	}
	err = json.Unmarshal(out.Bytes(), &report)
	if code := doctor.ProcessState.ExitCode(); err != nil || code != map[string]int{"fault": 1}[report.Grade] {
		s.Errorf("the doctor of operator %d exits with %d: %v\n%s%s", site.index, code, err, &out, &failure)
	}
	return report.Findings
}

// checkLog checks that an operator has logged the loss of its quorum if and only if the fault explains that, and that
// it has logged the return. It also prints the operator's warnings.
func (s *trial) checkLog(site *site) {
	var losses int
	var warnings map[string]int
	// A node logs the return only once its quorum has lasted for a moment, which can be after its first vote.
	lost := !await(voteLimit, func() (regained bool) {
		losses, regained, warnings = 0, true, map[string]int{}
		for _, line := range site.log.since(s.began) {
			switch {
			case strings.HasPrefix(line.Message, quorumLost):
				losses, regained = losses+1, false
			case strings.HasPrefix(line.Message, quorumRegained):
				regained = true
			}
			if line.Level == "warn" || line.Level == "error" {
				warnings[line.Message]++
			}
		}
		return regained
	})
	for _, message := range slices.Sorted(maps.Keys(warnings)) {
		s.Logf("operator %d logged %d times: %s", site.index, warnings[message], message)
	}
	switch d := s.diagnosisAt(site.index); {
	case losses == 0 && d.reason == "network", losses > 0 && !d.allows("network"):
		s.Errorf("operator %d logged %q %d times, which does not match the fault", site.index, quorumLost, losses)
	case lost:
		s.Errorf("operator %d did not log %q", site.index, quorumRegained)
	}
}

// expectLog waits until an operator has logged a message during this scenario.
func (s *trial) expectLog(operator int, message string) {
	if !await(voteLimit, func() bool {
		return slices.ContainsFunc(s.sites[operator].log.since(s.began), func(line logLine) bool {
			return strings.Contains(line.Message, message)
		})
	}) {
		s.Errorf("operator %d did not log %q", operator, message)
	}
}
