package slasher

import (
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/slashing/cases"
)

// logLine is the level and the message with which a change of a case is logged.
type logLine struct {
	level   zerolog.Level
	message string
}

// stateLines has the line for each state of a case. Normal progress is not a warning.
var stateLines = map[cases.State]logLine{
	cases.Found:     {zerolog.InfoLevel, "slashing evidence is waiting to be submitted"},
	cases.Committed: {zerolog.InfoLevel, "sent the commitment that reserves the slashing reward"},
	cases.Revealed:  {zerolog.InfoLevel, "sent the slashing transaction"},
	cases.Included:  {zerolog.InfoLevel, "slashing transaction is in an L1 block"},
	cases.Final:     {zerolog.InfoLevel, "slash is final on L1"},
	cases.Refused:   {zerolog.WarnLevel, "offense cannot be slashed; closing the case"},
}

var blockedLine = logLine{zerolog.WarnLevel, "the contracts reject valid slashing evidence; keeping the case open"}
