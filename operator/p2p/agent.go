package p2p

import (
	"strings"
	"unicode"

	"github.com/libp2p/go-libp2p/core/peer"
)

// A node announces a display name in its libp2p user agent. The name is not authenticated, and is only shown on the web
// page.
const (
	agentPrefix = "espresso/"
	maxName     = 32 // The maximum length of a display name, in characters.
)

// cleanName removes invisible and control characters from a name, and truncates it.
func cleanName(name string) string {
	out := []rune(strings.Map(func(r rune) rune {
		if unicode.IsGraphic(r) && r != unicode.ReplacementChar {
			return r
		}
		return -1
	}, name))
	return strings.TrimSpace(string(out[:min(maxName, len(out))]))
}

// nameOf returns the display name of a connected peer, or "" if it has announced none.
func (n *Network) nameOf(id peer.ID) string {
	agent, err := n.host.Peerstore().Get(id, "AgentVersion")
	if err != nil {
		return ""
	}
	text, _ := agent.(string)
	name, ok := strings.CutPrefix(text, agentPrefix)
	if !ok {
		return ""
	}
	return cleanName(name)
}
