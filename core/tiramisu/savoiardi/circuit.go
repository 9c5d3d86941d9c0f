package savoiardi

import "slices"

// circuit records the GF(2^8) operations that compute parity shards, without executing them. They work on rows of
// bytes, which are numbered as in a schedule (the compiled program), except that every step writes a new row.
type circuit struct {
	Code
	steps []step
}

func (c *circuit) zero() row { return row(c.N) }

// mulAdd records the GF(2^8) operation a + by·b on two rows of bytes, and returns the row that holds the result. It
// only records a step if the result is not trivial.
func (c *circuit) mulAdd(a row, by byte, b row) row {
	switch {
	case by == 0 || b == c.zero():
		return a
	case by == 1 && a == c.zero():
		return b
	}
	return c.record(a, by, b)
}

func (c *circuit) record(a row, by byte, b row) row {
	to := c.zero() + 1 + row(len(c.steps))
	c.steps = append(c.steps, step{to: to, a: a, b: b, c: by})
	return to
}

// compile turns the recorded operations into an executable program (a schedule). It removes steps that no parity shard
// depends on, and reuses each scratch row after its last read. It walks the steps backward, so it allocates a row at
// its last read and frees it at its write.
func (c *circuit) compile(parity []row) *schedule {
	places := map[row]row{}
	for r := range c.zero() + 1 {
		places[r] = r
	}
	for i, r := range parity {
		// This row is already the output for another shard, so add a step that copies it to this parity shard.
		if _, taken := places[r]; taken {
			r = c.record(r, 1, c.zero())
		}
		places[r] = row(c.K + i)
	}
	out := &schedule{rows: c.N + 1}
	var free []row
	place := func(r row) row {
		if _, ok := places[r]; !ok {
			if len(free) == 0 {
				free, out.rows = append(free, row(out.rows)), out.rows+1
			}
			places[r], free = free[len(free)-1], free[:len(free)-1]
		}
		return places[r]
	}
	for _, s := range slices.Backward(c.steps) {
		to, needed := places[s.to]
		if !needed {
			continue
		}
		if to > c.zero() {
			free = append(free, to)
		}
		out.steps = append(out.steps, step{to: to, a: place(s.a), b: place(s.b), c: s.c})
	}
	slices.Reverse(out.steps)
	out.steps = butterflies(out.steps)
	return out
}

// butterflies merges pairs of consecutive steps that form an FFT butterfly, in which the second uses the result of the
// first, into single steps.
func butterflies(steps []step) (out []step) {
	for _, next := range steps {
		if len(out) > 0 && out[len(out)-1].formsButterflyWith(next) {
			out[len(out)-1].then, out[len(out)-1].d = next.to, next.c
		} else {
			out = append(out, next)
		}
	}
	return out
}

func (s step) formsButterflyWith(next step) bool {
	return s.d == 0 && s.to != s.b && next.a == s.b && next.b == s.to && (s.c == 1 || next.c == 1)
}
