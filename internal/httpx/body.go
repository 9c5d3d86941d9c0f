package httpx

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"net/http"
	"net/netip"
)

// These are the usual values of BodyRule.Copies.
const (
	BinaryCopies = 2 // A buffer is copied when it grows.
	JSONCopies   = 4 // The text of each field and its decoded value are further copies.
)

// valueBytes is the memory of one decoded JSON value in a list or an object, even if its text is a single digit.
const valueBytes = 64

// BodyRule describes the request bodies of a route. The zero value suits a route that reads no body.
type BodyRule struct {
	Limit int64 // The size limit of the body.
	// DataLimit is the size limit of each base64 string in a JSON body after decoding, or 0. The handler must enforce
	// it. It only serves to recognize an oversized request that is rejected for another reason.
	DataLimit int
	// Copies is how many times the size of the body its handler holds in memory. Starting with JSONCopies, each value
	// is charged too, at the end of the body. The handler must not decode it before. Copies is 0 if the handler limits
	// that memory itself.
	Copies int64
}

// Bodies is the memory budget for the request bodies of one server. A body is charged for the bytes that have arrived,
// and not for its announced length, so handlers must not allocate by that length.
type Bodies struct{ common, reserve budget }

// NewBodies returns an unused budget.
func NewBodies() *Bodies {
	return &Bodies{budget{of: map[netip.Prefix]int64{}}, budget{of: map[netip.Prefix]int64{}}}
}

// Body reads one body or message within a budget. It is not safe for concurrent use.
type Body struct {
	source  io.Reader
	rule    BodyRule
	budget  *budget
	reserve *budget
	holding holding
	size    int64 // the bytes read so far
	cost    int64
	values  int64        // the JSON values that have not been charged yet
	data    *base64Sizer // nil if no string can exceed the rule's DataLimit
	ended   bool
	broken  bool  // a read has failed
	err     error // ErrBusy or an *http.MaxBytesError
}

// Open returns a reader of source that is charged to the client. Another goroutine calls interrupt to end a blocked
// read or Await, and interrupt must not block. The caller must call Release once it no longer needs the data.
func (b *Bodies) Open(client netip.Prefix, source io.Reader, rule BodyRule, interrupt func()) *Body {
	return &Body{source: source, rule: rule, budget: &b.common, reserve: &b.reserve,
		holding: holding{client: client, interrupt: interrupt}}
}

// Read implements io.Reader. It returns an *http.MaxBytesError above the size limit, and ErrBusy if there is no memory.
func (b *Body) Read(p []byte) (int, error) {
	if b.err != nil {
		return 0, b.err
	}
	if b.cost > unchargedBytes {
		b.budget.await(&b.holding)
	}
	n, err := b.measure(p)
	b.cost += int64(n) * b.rule.Copies
	if b.rule.Copies >= JSONCopies {
		b.values += int64(bytes.Count(p[:n], []byte{','}))
	}
	if b.ended {
		b.cost, b.values = b.cost+b.values*valueBytes, 0
	}
	if b.cost > unchargedBytes && !b.budget.grow(&b.holding, b.cost-unchargedBytes, n) && b.err == nil {
		b.err = ErrBusy
	}
	if b.err != nil {
		return 0, b.err
	}
	return n, err
}

// measure reads without a charge, and records the sizes.
func (b *Body) measure(p []byte) (int, error) {
	n, err := b.source.Read(p)
	b.size += int64(n)
	b.ended = errors.Is(err, io.EOF)
	b.broken = err != nil && !b.ended
	if b.data != nil {
		b.data.scan(p[:n])
	}
	if b.rule.Limit > 0 && b.size > b.rule.Limit {
		b.err = &http.MaxBytesError{Limit: b.rule.Limit}
	}
	return n, err
}

// Await calls wait, which may block until the client reads a response. If that takes longer than maxLag, the body can
// lose its memory like that of a late sender. Await then returns ErrBusy.
func (b *Body) Await(wait func()) error {
	if b.cost <= unchargedBytes {
		wait()
		return nil
	}
	b.budget.awaitReader(&b.holding)
	if wait(); !b.budget.resume(&b.holding) {
		return ErrBusy
	}
	return nil
}

// Writer returns a writer for the response, which calls Await for each write to w.
func (b *Body) Writer(w io.Writer) io.Writer { return awaitedWriter{b, w} }

type awaitedWriter struct {
	body *Body
	to   io.Writer
}

// Write implements io.Writer.
func (w awaitedWriter) Write(p []byte) (n int, err error) {
	evicted := w.body.Await(func() { n, err = w.to.Write(p) })
	return n, cmp.Or(evicted, err)
}

// Release returns the body's memory to the budget.
func (b *Body) Release() {
	if b.cost > unchargedBytes {
		b.budget.release(&b.holding)
	}
}
