package explorer

import (
	"encoding/json"
	"fmt"
	"sort"
)

// list is a JSON array that is encoded once and can be served starting at any element. Its keys are in ascending order.
type list struct {
	text []byte // the elements with commas between them
	keys []uint64
	ends []int // the offset in text at which each element ends, before the comma
}

func encodeList[T any](elements []T, key func(*T) uint64) (*list, error) {
	l := &list{}
	for i := range elements {
		raw, err := json.Marshal(&elements[i])
		if err != nil {
			return nil, fmt.Errorf("encode explorer data: %w", err)
		}
		if i > 0 {
			l.text = append(l.text, ',')
		}
		l.text = append(l.text, raw...)
		l.keys, l.ends = append(l.keys, key(&elements[i])), append(l.ends, len(l.text))
	}
	return l, nil
}

// from returns the encoded elements whose key is at least key.
func (l *list) from(key uint64) []byte {
	switch i := sort.Search(len(l.keys), func(i int) bool { return l.keys[i] >= key }); {
	case i == len(l.keys):
		return nil
	case i == 0:
		return l.text
	default:
		return l.text[l.ends[i-1]+1:]
	}
}
