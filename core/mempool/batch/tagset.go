package batch

import (
	"hash/maphash"
	"math/bits"
)

// tagSet is a set of a known size, by open addressing. Every node makes one of every batch, and a map costs more.
type tagSet struct {
	seed  maphash.Seed // nobody can choose tags that get in each other's way
	slots []Tag        // a power of two, and more than a third of them free: 0
	zero  bool         // the tag 0 is in the set
}

func newTagSet(size int) *tagSet {
	return &tagSet{seed: maphash.MakeSeed(), slots: make([]Tag, 1<<bits.Len(uint(size+size/2)))}
}

// slot is the one that has a tag, or would take it.
func (s *tagSet) slot(t Tag) *Tag {
	for i := maphash.Comparable(s.seed, t); ; i++ {
		if slot := &s.slots[i&uint64(len(s.slots)-1)]; *slot == t || *slot == 0 {
			return slot
		}
	}
}

// add reports whether the tag is new.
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
