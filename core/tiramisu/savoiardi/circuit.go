package savoiardi

import "slices"

// circuit records arithmetic on rows without doing it. Rows are numbered as in a schedule, but every step writes a new
// one.
type circuit struct {
	Code
	steps []step
}

func (c *circuit) zero() row { return row(c.N) }

// mulAdd is a + by·b.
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

// compile leaves out what no parity shard needs, and uses scratch again as soon as it has been read for the last time.
// It goes backwards: a row gets its place at that last reading, and frees it where it is written.
func (c *circuit) compile(parity []row) *schedule {
	places := map[row]row{}
	for r := range c.zero() + 1 {
		places[r] = r
	}
	for i, r := range parity {
		if _, taken := places[r]; taken { // it equals another shard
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

// butterflies joins each step with the next one, where the two are one.
func butterflies(steps []step) (out []step) {
	for _, next := range steps {
		if len(out) > 0 && out[len(out)-1].goesOnWith(next) {
			out[len(out)-1].then, out[len(out)-1].d = next.to, next.c
		} else {
			out = append(out, next)
		}
	}
	return out
}

func (s step) goesOnWith(next step) bool {
	return s.d == 0 && s.to != s.b && next.a == s.b && next.b == s.to && (s.c == 1 || next.c == 1)
}
