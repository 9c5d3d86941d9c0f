package derive

// CheckedSignatures returns the number of a block's sequenced transactions whose signature has been checked, by that
// block or an earlier one.
func (a *Attributes) CheckedSignatures() (n int) {
	for _, g := range a.groups {
		for _, c := range g.candidates {
			if c.checked {
				n++
			}
		}
	}
	return n
}
