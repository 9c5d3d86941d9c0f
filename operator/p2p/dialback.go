package p2p

import (
	"context"
	"encoding/binary"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// A node asks a few peers at a time to dial its registered socket, however large the committee is. If at least four
// peers have the socket's IP version, two successive checks begin with four different ones. Three faulty peers then
// cannot hide a change from both.
const (
	spotWitnesses = 2 // The peers that confirm an earlier verdict. One faulty peer then cannot hide a change.
	maxWitnesses  = 7 // The peers whose majority reaches a new verdict.
)

// verdict is what peers found at this node's registered socket.
type verdict uint8

const (
	socketUnknown verdict = iota
	socketOpen            // This node responded.
	socketClosed          // No node responded.
	socketTaken           // A different node responded.
	verdicts
)

// witness is a connected operator that can be asked to dial this node.
type witness struct {
	*link
	// able is set if the operator is known to have the socket's IP version. Otherwise its failure proves nothing.
	able bool
}

// askPeers returns the peers' verdict on the registered socket, given the previous one in w, and updates w.asked. It
// returns socketUnknown if no majority agrees. A problem must show in two successive rounds, because a short outage can
// fail all dials of one.
func (n *Network) askPeers(ctx context.Context, text string, socket Socket, w *socketWatch) verdict {
	witnesses, majority := n.witnesses(resolvedIPVersion(ctx, socket.Addr), w.asked)
	if len(witnesses) < majority {
		return socketUnknown
	}
	spot := witnesses[:min(spotWitnesses, len(witnesses))]
	w.asked = nil
	for _, peer := range spot {
		w.asked = append(w.asked, peer.operator)
	}
	first := n.dialBackAll(ctx, spot, text)
	if w.verdict != socketUnknown && first[w.verdict] == len(spot) {
		return w.verdict
	}
	for found, count := range n.dialBackAll(ctx, witnesses, text) {
		if v := verdict(found); count >= majority && (v == socketOpen || first[v] > 0) {
			return v
		}
	}
	return socketUnknown
}

// witnesses returns up to maxWitnesses connected operators, preferring those with the given IP version, and how many of
// them must agree. That number does not shrink if few peers are connected. The choice is random like a map's order.
// Among equally preferred operators, those in asked come last.
func (n *Network) witnesses(version int, asked []types.Address) (chosen []witness, majority int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	var others []witness
	for operator, l := range n.operators {
		if l.usage.guest.Load() {
			continue // Guests choose this node, so a few faulty operators could be the majority.
		}
		able := version == 0 || !isCircuit(l.conn) && ipVersion(l.conn.RemoteMultiaddr()) == version
		if t := n.targets[operator]; t != nil && ipVersion(t.socket.Addr) == version {
			able = true
		}
		if able {
			chosen = append(chosen, witness{l, true})
		} else if len(others) < maxWitnesses {
			others = append(others, witness{l, false})
		}
		if len(chosen) == maxWitnesses {
			break
		}
	}
	chosen = slices.Concat(moveToEnd(chosen, asked), moveToEnd(others, asked))
	return chosen[:min(maxWitnesses, len(chosen))], min(maxWitnesses, len(n.targets))/2 + 1
}

// moveToEnd returns the witnesses with the given operators last.
func moveToEnd(witnesses []witness, operators []types.Address) []witness {
	var front, back []witness
	for _, w := range witnesses {
		if slices.Contains(operators, w.operator) {
			back = append(back, w)
		} else {
			front = append(front, w)
		}
	}
	return append(front, back...)
}

// dialBackAll asks the witnesses at the same time, and counts their results.
func (n *Network) dialBackAll(ctx context.Context, witnesses []witness, text string) (count [verdicts]int) {
	found := make([]verdict, len(witnesses))
	var all sync.WaitGroup
	for i, w := range witnesses {
		all.Go(func() { found[i] = n.dialBack(ctx, w, text) })
	}
	all.Wait()
	for _, v := range found {
		count[v]++
	}
	return count
}

// dialBack asks one operator to dial the socket. A prompt response also renews the reading of that operator's clock.
func (n *Network) dialBack(ctx context.Context, w witness, text string) verdict {
	ctx, cancel := context.WithTimeout(ctx, reachTimeout)
	defer cancel()
	s, err := n.open(ctx, w.conn, protocolID(n.separator, reachName))
	if err != nil {
		return socketUnknown
	}
	defer reset(s)
	defer context.AfterFunc(ctx, func() { reset(s) })()
	var seen Visit
	asked := time.Now()
	err = requestReach(s, text, 0, &seen, func(now []byte) {
		if len(now) >= 8 && time.Since(asked) < time.Second {
			n.noteClock(w.operator, binary.BigEndian.Uint64(now)+uint64(proofLife/time.Second))
		}
	})
	switch {
	case err != nil:
		return socketUnknown
	case seen.Answers == n.ID():
		return socketOpen
	case seen.Answers != "":
		return socketTaken
	case seen.Closed && w.able:
		return socketClosed
	default:
		return socketUnknown
	}
}
