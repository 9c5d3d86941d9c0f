package client

import (
	"errors"
	"fmt"
	"net/url"
)

// failureLog deduplicates a stream's notifications. It reports each node's failure once, regardless of the number of
// retries, and reports once when the stream resumes.
type failureLog struct {
	notify func(error)
	last   map[string]string // the last failure reported for each node
}

func (f *failureLog) report(base string, err error) {
	text := err.Error()
	var unreachable *url.Error
	if errors.As(err, &unreachable) {
		text = "" // treat all connection errors as one, because their text varies between attempts
	}
	if last, reported := f.last[base]; reported && last == text {
		return
	}
	f.last[base] = text
	f.notify(err)
}

func (f *failureLog) reportEnd(base string) {
	if len(f.last) == 0 {
		return
	}
	clear(f.last)
	f.notify(fmt.Errorf("%s is responding: the stream has resumed", base))
}
