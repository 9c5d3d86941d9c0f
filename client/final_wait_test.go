package client

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestUntilRetriesSoonAtFirstAndThenAtTheInterval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, start := &Client{retryInterval: 80 * time.Millisecond}, time.Now()
		var got []int64
		err := c.until(t.Context(), func() error {
			if got = append(got, time.Since(start).Milliseconds()); len(got) < 6 {
				return errors.New("not final yet")
			}
			return nil
		})
		if want := []int64{0, 10, 30, 70, 150, 230}; err != nil || !slices.Equal(got, want) {
			t.Errorf("attempts after %v ms, want %v: %v", got, want, err)
		}
	})
}
