package registry

// TreatAsLarge makes the Reader find the members of any operator set as it does for a large one.
func (r *Reader) TreatAsLarge() *Reader {
	r.maxListed = 0
	return r
}
