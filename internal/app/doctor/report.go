package doctor

import (
	"fmt"
	"strings"
)

// Grade is the severity of a finding.
type Grade string

// These are the grades, from best to worst.
const (
	OK      Grade = "ok"
	Unknown Grade = "unknown" // The check could not run, and Found gives the reason.
	Warning Grade = "warning" // The node works for now, or the remedy is the next setup step.
	Fault   Grade = "fault"   // The problem keeps the node from working.
)

// Finding is the result of one check.
type Finding struct {
	Check string `json:"check"`
	Grade Grade  `json:"grade"`
	Found string `json:"found"`
	Cure  string `json:"cure,omitempty"` // The remedy, for a warning or a fault.
}

// String formats the finding as aligned columns, with the remedy on its own line.
func (f Finding) String() string {
	text := fmt.Sprintf("%-8s %-13s %s", f.Grade, f.Check, indent(f.Found))
	if f.Cure != "" {
		text += "\n" + strings.Repeat(" ", 23) + "-> " + indent(f.Cure)
	}
	return text + "\n"
}

// indent aligns the continuation lines of text with the last column.
func indent(text string) string {
	return strings.ReplaceAll(strings.TrimSpace(text), "\n", "\n"+strings.Repeat(" ", 23))
}

// Report holds all findings, in the order of the checks.
type Report struct {
	Grade    Grade     `json:"grade"` // The worst grade. Unknown counts as OK.
	Version  string    `json:"version"`
	Operator string    `json:"operator,omitempty"` // This is set if the key is registered.
	Running  bool      `json:"running"`            // Whether the node is running.
	Findings []Finding `json:"findings"`
}

// Summary returns a line with the number of findings of each grade.
func (r *Report) Summary() string {
	count := map[Grade]int{}
	for _, f := range r.Findings {
		count[f.Grade]++
	}
	return fmt.Sprintf("%d ok, %d warnings, %d faults, %d unknown\n", count[OK], count[Warning], count[Fault],
		count[Unknown])
}

func (r *Report) add(f Finding) {
	r.Findings = append(r.Findings, f)
	if f.Grade == Fault || f.Grade == Warning && r.Grade != Fault {
		r.Grade = f.Grade
	}
}
