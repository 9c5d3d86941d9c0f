package p2p_test

import (
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/operator/p2p"
)

func TestSocketProblemDetectsWrongRegistration(t *testing.T) {
	w := newCluster(t, 2)
	a, b := w.start(t, 0, nil), w.start(t, 1, nil)
	free, err := p2p.Loopback()
	if err != nil {
		t.Fatal(err)
	}
	own, other := a.Socket(), b.Socket()
	for _, c := range []struct{ socket, want string }{
		{free, "is unreachable"},
		{"  " + own + "\n", ""},
		{strings.Split(other, "/p2p/")[0], "a different node is listening"},
		{own[:strings.Index(own, "/p2p/")], ""},
		{strings.Split(own, "/p2p/")[0] + "/p2p/" + b.ID(), "the registered socket has the network identity"},
		{own, ""},
		{"127.0.0.1:0", "port 0"},
	} {
		if err := a.SetPeers([]p2p.Peer{{Operator: operatorAddress(0), Socket: c.socket}}); err != nil {
			t.Fatal(err)
		}
		eventually(t, c.socket+" judged", func() bool {
			found := a.SocketProblem()
			return found == "" && c.want == "" || c.want != "" && strings.Contains(found, c.want)
		})
	}
}

func TestDialableRejectsListenOnlySockets(t *testing.T) {
	for text, want := range map[string]string{
		" 192.0.2.1:9470 ":       "",
		"node.example.org:9470":  "",
		"192.0.2.1:0":            "port 0",
		"/ip4/192.0.2.1/tcp/0":   "port 0",
		"0.0.0.0:9470":           "is a listen address",
		"[::]:9470":              "is a listen address",
		"/ip6/2001:db8::1/tcp/1": "",
	} {
		socket, err := p2p.ParseSocket(text)
		if err != nil {
			t.Errorf("%q: %v", text, err)
			continue
		}
		err = socket.Dialable()
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
	w := newCluster(t, 2)
	a := w.start(t, 0, nil)
	err := a.SetPeers([]p2p.Peer{{Operator: operatorAddress(1), Socket: "192.0.2.1:0"}})
	if err == nil || !strings.Contains(err.Error(), "port 0") {
		t.Errorf("port 0 in the table: %v", err)
	}
}

func TestSocketClassifiesPrivateAddresses(t *testing.T) {
	for text, want := range map[string][2]bool{ // The values are {private, loopback}.
		"10.1.2.3:1":         {true, false},
		"172.17.0.2:1":       {true, false},
		"192.168.0.9:1":      {true, false},
		"100.64.1.1:1":       {true, false},
		"169.254.1.1:1":      {true, false},
		"[fd00::1]:1":        {true, false},
		"127.0.0.1:1":        {true, true},
		"localhost:1":        {true, true},
		"[::1]:1":            {true, true},
		"192.0.2.1:1":        {false, false},
		"node.example.org:1": {false, false},
	} {
		socket, err := p2p.ParseSocket(text)
		if err != nil {
			t.Fatal(err)
		}
		if got := [2]bool{socket.Private(), socket.Loopback()}; got != want {
			t.Errorf("%s: private, loopback %v, want %v", text, got, want)
		}
	}
}
