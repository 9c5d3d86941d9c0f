package model

// This file models the order in which honest leaders propose the overdue batches of several rounds. A block has one
// batch, and faulty authors can announce one for each priority of each open round.

// lawServed is the invariant. The protocol has fewer open rounds than a node waits blocks.
const lawServed = "a round waits for at most one block per open round"

// openRounds is the number of rounds in the model.
const openRounds = 3

// backlogOrder selects the round that a leader serves first. All but the first order are mutants.
type backlogOrder uint8

const (
	longestWaitFirst backlogOrder = iota
	oldestRoundFirst
	newestRoundFirst
)

// backlogState holds the highest announced priority of each round, and the number of the block that the round is
// waiting for. That number starts at 1 with an announcement, and is 0 if the round has been served.
type backlogState [openRounds]struct{ priority, waiting int8 }

// next returns the states after one announcement or one block.
func (o backlogOrder) next(s backlogState) (out []backlogState) {
	first := -1
	for r, round := range s {
		if t := s; round.priority < topPriority {
			t[r].priority, t[r].waiting = round.priority+1, max(1, round.waiting)
			out = append(out, t)
		}
		if round.waiting > 0 &&
			(first < 0 || o == newestRoundFirst || o == longestWaitFirst && round.waiting > s[first].waiting) {
			first = r
		}
	}
	for r := range s {
		if r == first {
			s[r].waiting = 0
		} else if s[r].waiting > 0 {
			s[r].waiting++
		}
	}
	return append(out, s)
}

// law returns the name of the invariant if the state violates it.
func (s backlogState) law() string {
	for _, round := range s {
		if round.waiting > openRounds {
			return lawServed
		}
	}
	return ""
}
