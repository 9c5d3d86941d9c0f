package simdhash

import (
	"encoding/binary"
	"sync"

	"github.com/espresso-avs/espresso/core/types"
)

const (
	streams = 8   // Number of messages that are hashed in parallel.
	rate    = 136 // Block size of Keccak-256 in bytes.

	// short is the size below which a message is copied and padded in one piece. That is cheaper than returning from
	// the assembly after its first block and again before its last one.
	short = 8 * rate
)

// Keccak returns the Keccak-256 hashes (see types.Keccak) of n messages of any length. message returns the i-th message
// in two parts. head must be shorter than 136 bytes, and its buffer may be reused by the next call.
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
		for l := range s.inputs { // Do not retain the messages.
			line := &s.inputs[l]
			line.nextBlocks, line.wholeBlocks, line.rest = nil, nil, nil
		}
		sponges.Put(s)
	}()
	for next, open := 0, 0; next < n || open > 0; {
		inStep := open == 0 // All streams start together if the messages have equal lengths.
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

// sponge holds eight Keccak states. When a message is finished, the next one takes over its state, so long and short
// messages can be mixed.
type sponge struct {
	state  [25][streams]uint64
	inputs [streams]stream
}

// stream feeds one message into a state. For a long message, it assembles the first block in buffer, reads the complete
// blocks after it in place, and pads the last block in buffer.
type stream struct {
	message     int
	nextBlocks  []byte // The complete blocks to absorb next, or nil if there is no message.
	wholeBlocks []byte // The complete blocks after nextBlocks.
	rest        []byte // The final partial block.
	last        bool   // Whether nextBlocks ends the message.
	buffer      [short]byte
}

func (s *stream) begin(head, body []byte) {
	s.last, s.wholeBlocks, s.rest = false, nil, nil
	if len(head)+len(body) < short {
		s.end(head, body)
		return
	}
	first := s.buffer[:rate]
	body = body[copy(first[copy(first, head):], body):]
	whole := len(body) / rate * rate
	s.nextBlocks, s.wholeBlocks, s.rest = first, body[:whole], body[whole:]
}

func (s *stream) end(head, body []byte) {
	n := copy(s.buffer[:], head)
	n += copy(s.buffer[n:], body)
	padded := s.buffer[:n/rate*rate+rate]
	clear(padded[n:])
	padded[n] = 0x01
	padded[len(padded)-1] |= 0x80
	s.nextBlocks, s.last = padded, true
}

// advance moves to the next part of the message after nextBlocks has been absorbed. It returns false at the end.
func (s *stream) advance() bool {
	switch {
	case s.last:
		return false
	case len(s.wholeBlocks) > 0:
		s.nextBlocks, s.wholeBlocks = s.wholeBlocks, nil
	default:
		s.end(nil, s.rest)
	}
	return true
}

// absorb absorbs as many blocks into the parallel Keccak states as each of their messages has available. A state
// without a message duplicates the input of another.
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

// busy reports whether any of the four parallel Keccak states starting at index l is hashing a message.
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
