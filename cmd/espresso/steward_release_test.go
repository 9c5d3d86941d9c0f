package main

import (
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/build"
)

func TestAnnouncedProtocolFitsTheBinaryAndTheHubs(t *testing.T) {
	for _, c := range []struct {
		protocol uint
		hubsFrom uint16
		want     types.Protocol
		rejected string
	}{
		{0, 0, 0, ""}, {4, 0, 4, ""}, {5, 0, 5, ""}, {0, 8, 5, ""}, {0, types.NoHubs, 5, ""},
		{4, 8, 0, "needs protocol 5"}, {6, 8, 0, "supports up to 5"},
	} {
		got, err := announcedProtocol(build.NewestProtocol(types.Domain{ChainID: 1}), c.protocol, c.hubsFrom)
		if got != c.want || (err != nil) != (c.rejected != "") ||
			err != nil && !strings.Contains(err.Error(), c.rejected) {
			t.Errorf("%+v: got protocol %d, %v", c, got, err)
		}
	}
}
