package blob

// Limit bounds the blobs that count in one block, because anyone can order blobs in a namespace. The zero value is no
// limit.
type Limit struct {
	// Bytes is the total size of the blobs. A blob that would exceed it is skipped.
	Bytes uint32
	// MinBytes is the least that one blob uses of Bytes, which bounds their number. Smaller blobs only get what the
	// others leave, so they cannot displace those.
	MinBytes uint32
}

// Select returns whether each of a block's references counts. It calls valid at most once for each of them, and only
// if it still fits. It stops at the first error.
func (l Limit) Select(references []*Reference, valid func(i int) (bool, error)) ([]bool, error) {
	counts, left := make([]bool, len(references)), l.Bytes
	for _, small := range []bool{false, true} {
		for i, r := range references {
			size := max(r.Size, l.MinBytes)
			if small != (r.Size < l.MinBytes) || l.Bytes > 0 && size > left {
				continue
			}
			var err error
			if counts[i], err = valid(i); err != nil {
				return nil, err
			} else if counts[i] {
				left -= min(left, size)
			}
		}
	}
	return counts, nil
}
