package batch

import (
	"hash/maphash"
	"math/bits"
)

// tagSet is a fixed-capacity set of transaction hash prefixes (tags), implemented with open addressing. Every node
// builds one for every batch, and a Go map would be slower.
type tagSet struct {
	seed  maphash.Seed // Random, so that an attacker cannot craft colliding tags.
	slots []Tag        // Zero marks a free slot. The length is a power of two, and over a third stays free.
	zero  bool         // Whether the set contains the tag 0.
}

func newTagSet(size int) *tagSet {
	return &tagSet{seed: maphash.MakeSeed(), slots: make([]Tag, 1<<bits.Len(uint(size+size/2)))}
}

// slot returns the slot that holds t, or the free slot where t would be inserted.
func (s *tagSet) slot(t Tag) *Tag {
	for i := maphash.Comparable(s.seed, t); ; i++ {
		if slot := &s.slots[i&uint64(len(s.slots)-1)]; *slot == t || *slot == 0 {
			return slot
		}
	}
}

// add inserts t and reports whether it was new.
func (s *tagSet) add(t Tag) (added bool) {
	if t == 0 {
		added, s.zero = !s.zero, true
		return added
	}
	slot := s.slot(t)
	added, *slot = *slot == 0, t
	return added
}

func (s *tagSet) has(t Tag) bool {
	if t == 0 {
		return s.zero
	}
	return *s.slot(t) == t
}
