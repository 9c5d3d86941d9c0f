package main

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/internal/ethlogs"
)

func TestAttestIsUnhealthyWhileTheRollupFinalizesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for wait, want := range map[time.Duration][]error{
			finalityTimeout - time.Second: nil,
			finalityTimeout + time.Second: {errRollupStalled, nil},
		} {
			var got []error
			done := reportStalledRollup(func(err error) { got = append(got, err) })
			time.Sleep(wait)
			done()
			time.Sleep(finalityTimeout)
			if !slices.Equal(got, want) {
				t.Errorf("a wait of %s reported %v, want %v", wait, got, want)
			}
		}
	})
}

func TestSlasherWatchIsUnhealthyWithoutEthereumOrAnyOperator(t *testing.T) {
	down := errors.New("connection refused")
	for _, c := range []struct {
		name      string
		l1        error
		failed    []error // of two operators
		unhealthy bool
	}{
		{"everything responds", nil, nil, false},
		{"one operator is down", nil, []error{down}, false},
		{"old logs are pruned", fmt.Errorf("read logs: %w", ethlogs.ErrPruned), nil, false},
		{"both operators are down", nil, []error{down, down}, true},
		{"Ethereum is down", down, nil, true},
	} {
		err := pollError(c.l1, c.failed, 2)
		if errors.Is(err, errCannotWatch) != c.unhealthy || (err == nil) != (c.l1 == nil && c.failed == nil) {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}
