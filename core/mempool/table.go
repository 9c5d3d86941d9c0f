package mempool

import (
	"encoding/binary"
	"hash/maphash"
	"math/bits"
)

// table is a hash map from the first halves of transaction hashes to records. A lookup takes one memory access,
// compared with three for a Go map. This matters because a busy node looks up every transaction several times, and
// nearly every access is a cache miss. The table is split into parts, so that growing it never causes a long pause.
type table[V any] struct {
	seed  [2]uint64 // Random, so that an attacker cannot craft colliding keys.
	parts [tableParts]tablePart[V]
	read  byte // Written by prefetch, so that the compiler does not remove its loads.
}

const (
	tableParts    = 64
	minSlots      = 16
	prefetchBatch = 64 // Number of keys to prefetch at a time.
)

// tablePart is an open-addressing table with linear probing. The number of slots is a power of two, and at most 75% of
// them are used.
type tablePart[V any] struct {
	slots []cell[V]
	taken int
}

type cell[V any] struct {
	key   halfHash
	value *V // Nil if the slot is free.
}

func newTable[V any]() table[V] {
	seed := maphash.MakeSeed()
	return table[V]{seed: [2]uint64{maphash.Comparable(seed, 0), maphash.Comparable(seed, 1)}}
}

// hash returns the seeded hash of a key. It only has to make positions unpredictable, because keys are Keccak outputs,
// of which an attacker can only choose a few bits.
func (t *table[V]) hash(key *halfHash) uint64 {
	hi, lo := bits.Mul64(binary.LittleEndian.Uint64(key[:])^t.seed[0], binary.LittleEndian.Uint64(key[8:])^t.seed[1])
	return hi ^ lo
}

// find returns the key's part, and either the slot that holds the key or the free slot where it would be inserted. The
// slot is nil if the part has no slots yet.
func (t *table[V]) find(key halfHash) (*tablePart[V], *cell[V]) {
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

// prefetch loads the slots of several keys into the CPU cache. The loads are independent, so the processor overlaps
// their latencies, unlike in consecutive calls to find.
func (t *table[V]) prefetch(keys []halfHash) {
	slots := make([]*cell[V], 0, 2*prefetchBatch)
	for i := range keys {
		h := t.hash(&keys[i])
		if p := t.parts[h%tableParts].slots; len(p) > 0 {
			own, mask := h/tableParts, uint64(len(p)-1)
			slots = append(slots, &p[own&mask], &p[(own+3)&mask]) // Probing often continues into the next cache line.
		}
	}
	var read byte
	for _, s := range slots {
		read ^= s.key[0]
	}
	t.read = read
}

func (t *table[V]) get(key halfHash) *V {
	if _, s := t.find(key); s != nil {
		return s.value
	}
	return nil
}

// set adds or replaces the value for key. The value must not be nil.
func (t *table[V]) set(key halfHash, value *V) {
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
	p.slots = make([]cell[V], max(minSlots, 2*len(old)))
	for i := range old {
		if old[i].value != nil {
			_, s := t.find(old[i].key)
			*s = old[i]
		}
	}
}

// delete removes a key. It shifts later keys back into the freed slot if probing would otherwise no longer reach them.
func (t *table[V]) delete(key halfHash) {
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
		if (i-own)&mask >= (i-free)&mask { // The key's home slot is at or before the free slot.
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
