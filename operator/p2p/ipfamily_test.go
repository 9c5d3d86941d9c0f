package p2p_test

import (
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/operator/p2p"
)

func TestIPFamilyProblemNamesTheMissingListenAddress(t *testing.T) {
	const v4, v6 = "/ip4/0.0.0.0/tcp/9470", "/ip6/::/tcp/9470"
	for _, c := range []struct {
		socket string
		listen []string
		want   string
	}{
		{"[::1]:9470", []string{v4}, v6},
		{"/dns6/node.example/tcp/9470", []string{v4}, v6},
		{"127.0.0.1:9470", []string{v6}, v4},
		{"[::1]:9470", []string{v4, v6}, ""},
		{"127.0.0.1:9470", []string{"0.0.0.0:9470"}, ""},
		{"/dns/node.example/tcp/9470", []string{v6}, ""},
	} {
		if got := p2p.IPFamilyProblem(c.socket, c.listen); (got == "") != (c.want == "") ||
			!strings.Contains(got, c.want) {
			t.Errorf("%s with %v: got %q, want %q", c.socket, c.listen, got, c.want)
		}
	}
}

func TestSocketProblemReportsAnIPv6SocketWithoutAnIPv6Listener(t *testing.T) {
	node := newCluster(t, 2).start(t, 0, nil)
	own, _, _ := strings.Cut(node.Socket(), "/p2p/")
	socket := strings.Replace(own, "/ip4/127.0.0.1/", "/ip6/::1/", 1)
	if err := node.SetPeers([]p2p.Peer{{Operator: operatorAddress(0), Socket: socket}}); err != nil {
		t.Fatal(err)
	}
	eventually(t, "it is reported", func() bool { return strings.Contains(node.SocketProblem(), "p2p.listen") })
}
