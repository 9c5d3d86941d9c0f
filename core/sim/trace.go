package sim

import (
	"cmp"
	"fmt"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// StoryLine is one line of the human-readable trace: the virtual time, the replica, the event and its details.
type StoryLine struct {
	AtMs    uint64 `json:"at_ms"` // Time since the start of the run.
	Who     string `json:"who,omitempty"`
	What    string `json:"what"` // The kind of event. Programs match on it, so its values must not change.
	Details string `json:"details,omitempty"`
}

// eventLabels holds clearer wording for some kinds of event, for use in text output.
var eventLabels = map[string]string{
	"asks what was signed":   "recovers its record",
	"its record is torn":     "loses its record",
	"signs again":            "resumes signing",
	"goes away":              "goes offline",
	"refuses":                "rejects",
	"asks for the hand-over": "fetches the handover",
	"gives up":               "times out",
	"tosses":                 "tosses the coin",
}

// String formats the line in aligned columns, with the time in seconds.
func (l StoryLine) String() string {
	return fmt.Sprintf("%9.3f  %-3s %-22s %s", float64(l.AtMs)/1000, l.Who, cmp.Or(eventLabels[l.What], l.What),
		l.Details)
}

func (si *Simulation) addLine(who hotshot.Peer, what, format string, args ...any) {
	if si.cfg.Story != nil {
		si.cfg.Story(StoryLine{si.nowMs - startMs, string(who), what, fmt.Sprintf(format, args...)})
	}
}

func (si *Simulation) addLineOf(r *replica, what, format string, args ...any) {
	si.addLine(r.name, what, format, args...)
}

// traceEffect adds a line that describes an effect to the human-readable trace.
func (r *replica) traceEffect(e hotshot.Effect) {
	w := r.w
	if w.cfg.Story == nil {
		return
	}
	switch e := e.(type) {
	case hotshot.Sign:
		r.traceSignature(e.Statement)
	case hotshot.Broadcast:
		switch m := e.Message.(type) {
		case *types.TCMsg:
			w.addLineOf(r, "relays TC", "(%d,%d,%s) high %s", m.TC.Epoch, m.TC.Era, viewName(m.TC.View), m.High())
		case *types.QCMsg:
			w.addLineOf(r, "broadcasts QC", "%s of %s", m.QC.Slot, m.QC.Block.Short())
		case *types.HandOverMsg:
			w.addLineOf(r, "hands over", "into epoch %d, last block %d", m.Into, m.HandOver.Last.Height)
		case *types.CoinMsg:
			w.addLineOf(r, "shows the coin", "of era %d/%d", m.Coin.Epoch, m.Coin.Era)
		case *types.LaneDoneMsg:
			w.addLineOf(r, "lane done", "%s", m.Cert.Slot)
		}
	case hotshot.Send:
		if m, ok := e.Message.(*types.TCMsg); ok {
			w.addLineOf(r, "relays TC", "(%d,%d,%s) high %s, to %d operators", m.TC.Epoch, m.TC.Era,
				viewName(m.TC.View), m.High(), len(e.To))
		}
	case hotshot.Decide:
		for _, d := range e.Blocks {
			w.addLineOf(r, "decides", "height %d, %s of %s", d.Block.Height, d.Hash.Short(), d.Block.Slot)
		}
	case hotshot.Accuse:
		w.addLineOf(r, "accuses", "E%d, epoch %d, members %v", e.Offence, e.Epoch, indexesOf(e.Signers))
	case hotshot.EnteredView:
		w.addLineOf(r, "enters", "%s", e.Rank)
	case hotshot.Reject:
		w.addLineOf(r, "refuses", "%s from %s", e.Reason, w.nameOf(e.From))
	case hotshot.FetchHandOver:
		w.addLineOf(r, "asks for the hand-over", "into epoch %d", e.Into)
	}
}

func (r *replica) traceSignature(s types.Statement) {
	w := r.w
	switch s := s.(type) {
	case types.Vote:
		w.addLineOf(r, "votes", "%s for %s, justify %s", s.Slot, s.Block.Short(), s.Justify)
	case types.Proposal:
		w.addLineOf(r, "proposes", "%s %s", s.Slot, s.Block.Short())
	case types.Timeout:
		w.addLineOf(r, "gives up", "(%d,%d,%s), high %s", s.Epoch, s.Era, viewName(s.View), s.High)
	case types.Coin:
		w.addLineOf(r, "releases its coin share", "of era %d/%d", s.Epoch, s.Era)
	case types.Election:
		w.addLineOf(r, "signs the elected lane", "%d of era %d/%d", s.Lane, s.Epoch, s.Era)
	case types.Complaint:
		w.addLineOf(r, "complains", "about the hubs of era %d/%d", s.Epoch, s.Era)
	case types.Toss:
		w.addLineOf(r, "tosses", "for era %d/%d", s.Epoch, s.Era)
	}
}

func viewName(v types.View) string {
	if v == types.ViewEra {
		return "era"
	}
	return fmt.Sprint(v)
}

func indexesOf(b types.Bitmap) (out []int) {
	for i := range b.All() {
		out = append(out, int(i))
	}
	return out
}

// nameOf returns the name of a peer in the trace. Twins have the name of their first replica.
func (si *Simulation) nameOf(p hotshot.Peer) hotshot.Peer {
	for _, r := range si.replicas {
		if r.peer == p {
			return r.name
		}
	}
	return p
}
