package beaconchain

import (
	"encoding/binary"
	"fmt"

	"golang.org/x/sync/errgroup"
)

// schema describes an SSZ type in enough detail to hash an encoded value.
type schema struct {
	size  int  // The size of the encoding, or 0 if it is variable.
	basic bool // Whether values are packed into the leaves of a list, as integers are.
	root  func(raw []byte) (Root, error)
}

// fixed returns the schema of a byte vector or an unsigned integer of n bytes.
func fixed(n int) schema {
	return schema{n, n <= 8, func(raw []byte) (Root, error) {
		if len(raw) != n {
			return Root{}, fmt.Errorf("got %d bytes, expected %d", len(raw), n)
		}
		r, _ := merkleize(chunks(raw), depthOf(uint64(n+31)/32))
		return r, nil
	}}
}

// leaves returns the Merkle leaves of an encoded list or vector of this element type.
func (s schema) leaves(raw []byte) ([]Root, error) {
	if len(raw)%s.size != 0 {
		return nil, fmt.Errorf("%d bytes is not a multiple of the element size %d", len(raw), s.size)
	}
	if s.basic {
		return chunks(raw), nil
	}
	out := make([]Root, len(raw)/s.size)
	var cores errgroup.Group // Hashing a mainnet state would take one core many seconds.
	for from := 0; from < len(out); from += atOnce {
		cores.Go(func() (err error) {
			for k := from; k < min(from+atOnce, len(out)) && err == nil; k++ {
				out[k], err = s.root(raw[k*s.size : (k+1)*s.size])
			}
			return err
		})
	}
	return out, cores.Wait()
}

// atOnce is how many elements one goroutine hashes.
const atOnce = 1 << 16

// depth returns the depth of the Merkle tree over n elements.
func (s schema) depth(n uint64) int {
	if s.basic {
		n = (n*uint64(s.size) + 31) / 32
	}
	return depthOf(n)
}

func vector(element schema, n int) schema {
	size := element.size * n
	return schema{size, false, func(raw []byte) (Root, error) {
		if len(raw) != size {
			return Root{}, fmt.Errorf("got a vector of %d bytes, expected %d", len(raw), size)
		}
		leaves, err := element.leaves(raw)
		if err != nil {
			return Root{}, err
		}
		r, _ := merkleize(leaves, element.depth(uint64(n)))
		return r, nil
	}}
}

// list returns the schema of a list of at most limit fixed-size elements.
func list(element schema, limit uint64) schema {
	return schema{0, false, func(raw []byte) (Root, error) {
		leaves, err := element.leaves(raw)
		if err != nil {
			return Root{}, err
		}
		if n := uint64(len(raw) / element.size); n > limit {
			return Root{}, fmt.Errorf("%d elements exceed the list's limit of %d", n, limit)
		}
		r, _ := merkleize(leaves, element.depth(limit))
		return hashPair(r, lengthRoot(len(raw)/element.size)), nil
	}}
}

func container(fields ...schema) schema {
	return containerWith(fields, func(roots []Root) Root {
		r, _ := merkleize(roots, depthOf(uint64(len(roots))))
		return r
	})
}

// containerWith returns the schema of a container. hash computes its root from the roots of its fields.
func containerWith(fields []schema, hash func(roots []Root) Root) schema {
	size := 0
	for _, f := range fields {
		if f.size == 0 {
			size = 0
			break
		}
		size += f.size
	}
	return schema{size, false, func(raw []byte) (Root, error) {
		parts, err := split(fields, raw)
		if err != nil {
			return Root{}, err
		}
		roots, err := rootsOf(fields, parts)
		if err != nil {
			return Root{}, err
		}
		return hash(roots), nil
	}}
}

func rootsOf(fields []schema, parts [][]byte) (out []Root, err error) {
	out = make([]Root, len(fields))
	for k, f := range fields {
		if out[k], err = f.root(parts[k]); err != nil {
			return nil, fmt.Errorf("field %d: %w", k, err)
		}
	}
	return out, nil
}

// split returns the fields of an encoded container. Variable-size fields come after the fixed part, which holds their
// offsets.
func split(fields []schema, raw []byte) ([][]byte, error) {
	parts, at, open, start := make([][]byte, len(fields)), 0, -1, fixedPart(fields)
	for k, f := range fields {
		width := f.size
		if width == 0 {
			width = 4
		}
		if at+width > len(raw) {
			return nil, fmt.Errorf("the data is truncated in field %d", k)
		}
		if f.size != 0 {
			parts[k] = raw[at : at+width]
		} else {
			next := int(binary.LittleEndian.Uint32(raw[at:]))
			if next > len(raw) || next < start || open < 0 && next != start {
				return nil, fmt.Errorf("bad offset of field %d", k)
			}
			if open >= 0 {
				parts[open] = raw[start:next]
			}
			open, start = k, next
		}
		at += width
	}
	if open >= 0 {
		parts[open] = raw[start:]
	}
	return parts, nil
}

// fixedPart returns the size of a container without the content of its variable-size fields.
func fixedPart(fields []schema) (n int) {
	for _, f := range fields {
		if n += f.size; f.size == 0 {
			n += 4
		}
	}
	return n
}

// join is the inverse of split.
func join(fields []schema, parts [][]byte) []byte {
	var head, tail []byte
	for k, f := range fields {
		if f.size != 0 {
			head = append(head, parts[k]...)
			continue
		}
		head = binary.LittleEndian.AppendUint32(head, uint32(fixedPart(fields)+len(tail)))
		tail = append(tail, parts[k]...)
	}
	return append(head, tail...)
}

// emptyOf returns the encoded fields of a container in which all bytes are zero and all lists are empty.
func emptyOf(fields []schema) [][]byte {
	out := make([][]byte, len(fields))
	for k, f := range fields {
		out[k] = make([]byte, f.size)
	}
	return out
}
