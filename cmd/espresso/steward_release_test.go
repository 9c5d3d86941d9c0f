package main

import (
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

func TestAnnouncedProtocolAllowsHubsOnlyOnADevnet(t *testing.T) {
	for _, c := range []struct {
		chain    uint64
		protocol uint
		hubsFrom uint16
		want     types.Protocol
		rejected string
	}{
		{31337, 0, 0, 0, ""}, {31337, 5, 0, 5, ""}, {31337, 0, 8, 5, ""}, {1, 4, 0, 4, ""},
		{31337, 4, 8, 0, "needs protocol 5"}, {31337, 6, 8, 0, "supports up to 5"}, {1, 5, 0, 0, "supports up to 4"},
		{1, 0, 8, 0, "only runs on a devnet"}, {1, 5, types.NoHubs, 0, "only runs on a devnet"},
	} {
		got, err := announcedProtocol(types.Domain{ChainID: c.chain}, c.protocol, c.hubsFrom)
		if got != c.want || (err != nil) != (c.rejected != "") ||
			err != nil && !strings.Contains(err.Error(), c.rejected) {
			t.Errorf("%+v: got protocol %d, %v", c, got, err)
		}
	}
}
