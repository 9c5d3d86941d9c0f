package simdhash

import (
	"encoding/binary"
	"sync"

	"github.com/espresso-avs/espresso/core/types"
)

const (
	streams = 8   // Keccak messages side by side
	rate    = 136 // bytes of a message that Keccak-256 takes at a time

	// A message below this size is copied and padded in one piece. That costs less than coming back twice for the
	// states, after its first block and before its last one.
	short = 8 * rate
)

// Keccak is the Keccak-256 hash (types.Keccak) of each of n messages, which are of any length. message gives the two
// parts of the i-th; the first is shorter than 136 bytes, and may change with the next call.
func Keccak(n int, message func(i int) (head, body []byte)) []types.Hash {
	out := make([]types.Hash, n)
	if !wide && !halfWide || n <= 1 {
		for i := range out {
			out[i] = types.Keccak(message(i))
		}
		return out
	}
	s := sponges.Get().(*sponge)
	defer func() {
		for l := range s.inputs { // lets go of the messages
			line := &s.inputs[l]
			line.nextBlocks, line.wholeBlocks, line.rest = nil, nil, nil
		}
		sponges.Put(s)
	}()
	for next, open := 0, 0; next < n || open > 0; {
		inStep := open == 0 // as messages of one length are
		if inStep {
			clear(s.state[:])
		}
		for l := range s.inputs {
			if line := &s.inputs[l]; line.nextBlocks == nil && next < n {
				line.begin(message(next))
				line.message = next
				if !inStep {
					s.clear(l)
				}
				next, open = next+1, open+1
			}
		}
		s.absorb()
		for l := range s.inputs {
			if line := &s.inputs[l]; line.nextBlocks != nil && len(line.nextBlocks) == 0 && !line.advance() {
				s.squeeze(l, &out[line.message])
				line.nextBlocks, open = nil, open-1
			}
		}
	}
	return out
}

var sponges = sync.Pool{New: func() any { return new(sponge) }}

// sponge is eight states. A message takes the place of one that is done, so that long and short ones mix.
type sponge struct {
	state  [25][streams]uint64
	inputs [streams]stream
}

// stream is a message on its way into a state. Of a long one the first block is put together, the whole ones after it
// are read where they are, the last one is padded.
type stream struct {
	message     int
	nextBlocks  []byte // whole blocks that are next, nil: the line is free
	wholeBlocks []byte // after them
	rest        []byte // after these
	last        bool   // nextBlocks end the message
	buffer      [short]byte
}

func (l *stream) begin(head, body []byte) {
	l.last, l.wholeBlocks, l.rest = false, nil, nil
	if len(head)+len(body) < short {
		l.end(head, body)
		return
	}
	first := l.buffer[:rate]
	body = body[copy(first[copy(first, head):], body):]
	whole := len(body) / rate * rate
	l.nextBlocks, l.wholeBlocks, l.rest = first, body[:whole], body[whole:]
}

func (l *stream) end(head, body []byte) {
	n := copy(l.buffer[:], head)
	n += copy(l.buffer[n:], body)
	padded := l.buffer[:n/rate*rate+rate]
	clear(padded[n:])
	padded[n] = 0x01
	padded[len(padded)-1] |= 0x80
	l.nextBlocks, l.last = padded, true
}

// advance goes on when all of nextBlocks was taken; false: that was all.
func (l *stream) advance() bool {
	switch {
	case l.last:
		return false
	case len(l.wholeBlocks) > 0:
		l.nextBlocks, l.wholeBlocks = l.wholeBlocks, nil
	default:
		l.end(nil, l.rest)
	}
	return true
}

// absorb takes as many blocks as every busy line has. Free ones repeat a busy one.
func (s *sponge) absorb() {
	var at [streams]*byte
	var busy *byte
	blocks := 0
	for l := range s.inputs {
		if now := s.inputs[l].nextBlocks; now != nil {
			at[l], busy = &now[0], &now[0]
			if n := len(now) / rate; blocks == 0 || n < blocks {
				blocks = n
			}
		}
	}
	for l := range at {
		if at[l] == nil {
			at[l] = busy
		} else {
			s.inputs[l].nextBlocks = s.inputs[l].nextBlocks[blocks*rate:]
		}
	}
	if wide {
		absorb(&s.state, &at, blocks)
		return
	}
	for l := 0; l < streams; l += streams / 2 {
		if s.busy(l) {
			absorb4(&s.state[0][l], (*[streams / 2]*byte)(at[l:]), blocks)
		}
	}
}

// busy reports whether any stream of the half that begins at l has a message.
func (s *sponge) busy(l int) bool {
	for i := range streams / 2 {
		if s.inputs[l+i].nextBlocks != nil {
			return true
		}
	}
	return false
}

func (s *sponge) clear(l int) {
	for w := range s.state {
		s.state[w][l] = 0
	}
}

func (s *sponge) squeeze(l int, out *types.Hash) {
	for w := range len(out) / 8 {
		binary.LittleEndian.PutUint64(out[8*w:], s.state[w][l])
	}
}
