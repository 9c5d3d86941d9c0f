package daemon

import (
	"context"
	"errors"
	"net/http"
	"sync/atomic"

	"github.com/ethereum/go-ethereum/common"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/posting"
)

// WithAccountHealth runs a command that keeps sending from an account, and serves /healthz and /metrics on listen
// unless that is empty. work passes the result of each round to report. /healthz returns 503 if the last round failed,
// if the account is out of ETH, or if Ethereum is unreachable.
func WithAccountHealth(ctx context.Context, listen string, chain poster.Chain, account common.Address,
	work func(ctx context.Context, report func(error)) error) error {
	if listen == "" {
		return work(ctx, func(error) {})
	}
	var last lastRound
	return withProbe(ctx, listen, func(ctx context.Context, ready func(http.Handler)) error {
		watch := poster.Watch(chain, account)
		ready(posting.Probe(nil, watch, func() error { return errors.Join(watch.Health(), last.result()) }))
		ctx, stop := context.WithCancel(ctx)
		defer stop()
		var group errgroup.Group
		group.Go(func() error { return watch.Run(ctx) })
		err := work(ctx, last.report)
		stop()
		return errors.Join(err, group.Wait())
	})
}

// WithHealth is like WithAccountHealth, for a command that has no account.
func WithHealth(ctx context.Context, listen string, work func(ctx context.Context, report func(error)) error) error {
	var last lastRound
	return withProbe(ctx, listen, func(ctx context.Context, ready func(http.Handler)) error {
		ready(posting.Probe(nil, nil, last.result))
		return work(ctx, last.report)
	})
}

// lastRound holds the result of a command's most recent round. It is nil until the first round has ended.
type lastRound struct{ err atomic.Pointer[error] }

func (l *lastRound) report(err error) { l.err.Store(&err) }

func (l *lastRound) result() error {
	if err := l.err.Load(); err != nil {
		return *err
	}
	return nil
}
