package beaconchain

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/espresso-avs/espresso/internal/httpx"
)

// Node is a client for Ethereum's standard beacon node API.
type Node struct {
	base         string // may contain an API key
	stallTimeout time.Duration
	progress     func(received, total int64)
	notify       func(message string)
}

// NewNode checks the URL and returns a client. It sends no request. If progress is not nil, it is called while a beacon
// state is downloaded, with a total of 0 if the node does not report the size.
func NewNode(address string, progress func(received, total int64)) (*Node, error) {
	if _, err := httpx.Parse(address); err != nil {
		return nil, errors.New("invalid beacon node URL: expected a URL such as http://127.0.0.1:5052")
	}
	if progress == nil {
		progress = func(int64, int64) {}
	}
	return &Node{
		base:         address,
		stallTimeout: stateStallTimeout,
		progress:     progress,
		notify:       func(string) {},
	}, nil
}

// WithNotify returns a copy of the client that calls notify with a message for the user when it has to download a whole
// state because the node serves no usable proofs.
func (n *Node) WithNotify(notify func(message string)) *Node {
	out := *n
	out.notify = notify
	return &out
}

// Block returns the beacon block with the given root, and the state after that block. It verifies both against the
// root, which should come from an execution block.
func (n *Node) Block(ctx context.Context, root Root) (Header, *State, error) {
	h, err := n.header(ctx, root)
	if err != nil {
		return h, nil, err
	}
	s, err := n.state(ctx, "0x"+hex.EncodeToString(h.State[:]))
	if err != nil && !errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, context.Canceled) {
		// Some nodes only find a state by its slot. The root check below still applies.
		s, err = n.state(ctx, strconv.FormatUint(h.Slot, 10))
	}
	if errors.Is(err, errStatus) {
		return h, nil, fmt.Errorf("the beacon node has no state of slot %d (%w). Most nodes prune a state once a "+
			"later one is final, after 13 to 19 minutes. For an older state, use an archive beacon node, such as "+
			"Lodestar with --serveHistoricalState. Some nodes also need their debug API enabled", h.Slot, err)
	}
	if err != nil {
		return h, nil, fmt.Errorf("read the beacon state of slot %d: %w", h.Slot, err)
	}
	if s.Root() != h.State {
		return h, nil, errOtherBlock
	}
	return h, s, nil
}

// header returns the header with the given root, and verifies it against that root.
func (n *Node) header(ctx context.Context, root Root) (Header, error) {
	h, _, err := n.headerByID(ctx, "0x"+hex.EncodeToString(root[:]))
	if err != nil {
		return h, fmt.Errorf("read beacon block 0x%x from the beacon node: %w", root, err)
	}
	if h.Root() != root {
		return h, errOtherBlock
	}
	return h, nil
}

// headerByID returns a header, and whether it is in the node's canonical chain. id is "head", a slot or a root.
func (n *Node) headerByID(ctx context.Context, id string) (h Header, canonical bool, err error) {
	var reply struct {
		Data struct {
			Canonical bool `json:"canonical"`
			Header    struct {
				Message struct {
					Slot     uint64 `json:"slot,string"`
					Proposer uint64 `json:"proposer_index,string"`
					Parent   string `json:"parent_root"`
					State    string `json:"state_root"`
					Body     string `json:"body_root"`
				} `json:"message"`
			} `json:"header"`
		} `json:"data"`
	}
	if err := n.json(ctx, "/eth/v1/beacon/headers/"+id, &reply); err != nil {
		return h, false, err
	}
	m := &reply.Data.Header.Message
	h.Slot, h.Proposer = m.Slot, m.Proposer
	if err := errors.Join(decodeHex(h.Parent[:], m.Parent), decodeHex(h.State[:], m.State),
		decodeHex(h.Body[:], m.Body)); err != nil {
		return h, false, fmt.Errorf("invalid header: %w", err)
	}
	return h, reply.Data.Canonical, nil
}
