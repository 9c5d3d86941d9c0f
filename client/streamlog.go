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
	last   map[any]string // the last failure reported for each source, which is a nodeURL or a name
}

func (f *failureLog) report(source any, err error) {
	text := err.Error()
	var unreachable *url.Error
	if errors.As(err, &unreachable) {
		text = "" // treat all connection errors as one, because their text varies between attempts
	}
	if last, reported := f.last[source]; reported && last == text {
		return
	}
	f.last[source] = text
	f.notify(err)
}

func (f *failureLog) reportEnd(source any) {
	if len(f.last) == 0 {
		return
	}
	clear(f.last)
	f.notify(fmt.Errorf("%s is responding: the stream has resumed", source))
}
