package altda

import (
	"encoding/binary"
	"slices"
	"testing"
)

// Frame encodes one of op-batcher's frames with the given amount of data.
func Frame(size int) []byte {
	return slices.Concat(binary.BigEndian.AppendUint32(make([]byte, 18), uint32(size)), make([]byte, size), []byte{1})
}

func TestCheckFramesOnlyRejectsFramesThatOpNodeDrops(t *testing.T) {
	version, valid, large := []byte{0}, Frame(1_000_000), Frame(1_000_001)
	for name, c := range map[string]struct {
		parts    [][]byte
		rejected bool
	}{
		"the largest frame":       {[][]byte{version, valid}, false},
		"two of them":             {[][]byte{version, valid, valid}, false},
		"one byte more":           {[][]byte{version, large}, true},
		"after a valid frame":     {[][]byte{version, Frame(5), large}, true},
		"before a valid frame":    {[][]byte{version, large, Frame(0)}, true},
		"another version":         {[][]byte{{1}, large}, false},
		"a length beyond the end": {[][]byte{version, large[:len(large)-1]}, false},
		"trailing bytes":          {[][]byte{version, large, {0}}, false},
		"an invalid flag":         {[][]byte{version, large[:len(large)-1], {2}}, false},
		"only the version":        {[][]byte{version}, false},
	} {
		if err := checkFrames(slices.Concat(c.parts...)); (err != nil) != c.rejected {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
