package mempool

import (
	"encoding/binary"
	"hash/maphash"
	"math/bits"
)

// table maps halves of hashes to records, as a Go map does, with one look at memory where that takes three: a busy node
// asks for every transaction several times, and none of the answers is in a cache. It is cut into parts, so that none
// takes long to grow.
type table[V any] struct {
	seed  [2]uint64 // nobody can choose transactions that get in each other's way
	parts [tableParts]tablePart[V]
	read  byte // what prefetch read, so that the compiler keeps the reading
}

const (
	tableParts = 64
	leastSlots = 16
	prefetched = 64 // keys at a time
)

// tablePart is open addressing: a key stands in the first free slot from its own on. Their number is a power of two,
// and at most three in four are taken.
type tablePart[V any] struct {
	slots []cell[V]
	taken int
}

type cell[V any] struct {
	key   half
	value *V // nil: free
}

func newTable[V any]() table[V] {
	seed := maphash.MakeSeed()
	return table[V]{seed: [2]uint64{maphash.Comparable(seed, 0), maphash.Comparable(seed, 1)}}
}

// hash needs only to hide where a key goes: keys are Keccak's output, whose bits nobody can choose but a few.
func (t *table[V]) hash(key *half) uint64 {
	hi, lo := bits.Mul64(binary.LittleEndian.Uint64(key[:])^t.seed[0], binary.LittleEndian.Uint64(key[8:])^t.seed[1])
	return hi ^ lo
}

// find gives a key's part, and its slot there or the free one that it would take. A part that has none yet gives nil.
func (t *table[V]) find(key half) (*tablePart[V], *cell[V]) {
	h := t.hash(&key)
	p := &t.parts[h%tableParts]
	if len(p.slots) == 0 {
		return p, nil
	}
	mask := uint64(len(p.slots) - 1)
	for i := h / tableParts & mask; ; i = (i + 1) & mask {
		if s := &p.slots[i]; s.value == nil || s.key == key {
			return p, s
		}
	}
}

// prefetch brings the slots of some keys into the cache. None of these loads depends on another, so the processor waits
// for all of them at once, where find waits for each.
func (t *table[V]) prefetch(keys []half) {
	slots := make([]*cell[V], 0, 2*prefetched)
	for i := range keys {
		h := t.hash(&keys[i])
		if p := t.parts[h%tableParts].slots; len(p) > 0 {
			own, mask := h/tableParts, uint64(len(p)-1)
			slots = append(slots, &p[own&mask], &p[(own+3)&mask]) // a search often goes on in the next cache line
		}
	}
	var read byte
	for _, s := range slots {
		read ^= s.key[0]
	}
	t.read = read
}

func (t *table[V]) get(key half) *V {
	if _, s := t.find(key); s != nil {
		return s.value
	}
	return nil
}

// set puts a value, which is not nil, in the place of the one before.
func (t *table[V]) set(key half, value *V) {
	p, s := t.find(key)
	if s == nil || s.value == nil && 4*(p.taken+1) > 3*len(p.slots) {
		t.grow(p)
		p, s = t.find(key)
	}
	if s.value == nil {
		p.taken++
	}
	*s = cell[V]{key, value}
}

func (t *table[V]) grow(p *tablePart[V]) {
	old := p.slots
	p.slots = make([]cell[V], max(leastSlots, 2*len(old)))
	for i := range old {
		if old[i].value != nil {
			_, s := t.find(old[i].key)
			*s = old[i]
		}
	}
}

// delete moves the keys behind the free slot up that would not be found any more.
func (t *table[V]) delete(key half) {
	p, s := t.find(key)
	if s == nil || s.value == nil {
		return
	}
	p.taken--
	mask := uint64(len(p.slots) - 1)
	free := t.hash(&key) / tableParts & mask
	for p.slots[free].key != key {
		free = (free + 1) & mask
	}
	for i := (free + 1) & mask; p.slots[i].value != nil; i = (i + 1) & mask {
		own := t.hash(&p.slots[i].key) / tableParts & mask
		if (i-own)&mask >= (i-free)&mask { // its own slot is not behind the free one
			p.slots[free], free = p.slots[i], i
		}
	}
	p.slots[free] = cell[V]{}
}

func (t *table[V]) len() (n int) {
	for i := range t.parts {
		n += t.parts[i].taken
	}
	return n
}
