package ethlogs

import "context"

// MaxRange is the number of blocks in one eth_getLogs request, which is the most that public providers allow.
const MaxRange = 10_000

// SearchBackwards calls f on block ranges from head down to depth blocks below it, until f has found the newest event
// that it looks for. It returns an error if it reaches blocks whose logs the provider does not have.
func SearchBackwards(ctx context.Context, src Source, head, depth uint64,
	f func(from, to uint64) (found bool, err error)) error {
	found := false
	search := func(from, to uint64) (_ []struct{}, err error) {
		if found {
			return nil, nil
		}
		if found, err = f(from, to); err == nil && !found {
			_, err = Check(ctx, src, from, to, nil)
		}
		return nil, err
	}
	lowest := head - min(head, depth)
	for end := head; ; {
		start := max(lowest, end-min(end, MaxRange-1))
		_, first, err := Newest(ctx, start, end, search)
		if err != nil && !found {
			return Unreadable(lowest, first-1, err)
		}
		if found || start == lowest {
			return nil
		}
		end = start - 1
	}
}
