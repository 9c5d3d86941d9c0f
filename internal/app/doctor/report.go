package doctor

import (
	"fmt"
	"strings"
)

// Grade says how bad a finding is.
type Grade string

// The grades, from good to bad.
const (
	OK      Grade = "ok"
	Unknown Grade = "unknown" // could not be looked at; Found says why
	Warning Grade = "warning" // works today; the cure makes it safe, or is the next step
	Fault   Grade = "fault"   // keeps the node from its work
)

// Finding is what one check found.
type Finding struct {
	Check string `json:"check"`
	Grade Grade  `json:"grade"`
	Found string `json:"found"`
	Cure  string `json:"cure,omitempty"` // for warnings and faults
}

func (f Finding) String() string {
	text := fmt.Sprintf("%-8s %-13s %s", f.Grade, f.Check, indent(f.Found))
	if f.Cure != "" {
		text += "\n" + strings.Repeat(" ", 23) + "-> " + indent(f.Cure)
	}
	return text + "\n"
}

// indent keeps what has several lines in its column.
func indent(text string) string {
	return strings.ReplaceAll(strings.TrimSpace(text), "\n", "\n"+strings.Repeat(" ", 23))
}

// Report is everything that was found, in the order of the checks.
type Report struct {
	Grade    Grade     `json:"grade"` // the worst; unknown counts as ok
	Version  string    `json:"version"`
	Operator string    `json:"operator,omitempty"` // once its key is registered
	Running  bool      `json:"running"`            // the node
	Findings []Finding `json:"findings"`
}

// Summary is the last line for people.
func (r *Report) Summary() string {
	count := map[Grade]int{}
	for _, f := range r.Findings {
		count[f.Grade]++
	}
	return fmt.Sprintf("%d ok, %d to improve, %d faults, %d not known\n", count[OK], count[Warning], count[Fault],
		count[Unknown])
}

func (r *Report) add(f Finding) {
	r.Findings = append(r.Findings, f)
	if f.Grade == Fault || f.Grade == Warning && r.Grade != Fault {
		r.Grade = f.Grade
	}
}
