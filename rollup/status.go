package rollup

import (
	"fmt"
	"strings"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/rollup/derive"
)

// Status is the result of espresso_status. It describes the rollup and the node's progress.
type Status struct {
	ChainID   uint64         `json:"chain_id"`
	Namespace uint64         `json:"namespace"`
	Contract  common.Address `json:"contract"` // the bridge contract on Ethereum, or zero
	L1Chain   uint64         `json:"l1_chain"`
	L1Start   uint64         `json:"l1_start"` // the contract was deployed after this L1 block
	Partners  []uint64       `json:"partners"` // chain ids of the partner rollups

	Block      uint64 `json:"block"`
	Finalized  uint64 `json:"finalized"`        // the last block that is final on Ethereum
	Height     uint64 `json:"sequencer_height"` // the last derived sequencer height
	Checkpoint uint64 `json:"checkpoint"`       // the last sequencer height that is final on Ethereum
	L1Block    uint64 `json:"l1_block"`         // the last finalized L1 block that was read
	Silent     bool   `json:"silent"`           // a sequencer outage: blocks come from L1 alone

	Tip      uint64   `json:"sequencer_tip"`      // the sequencer's height, as an operator reports it; 0: unknown
	Syncing  bool     `json:"syncing"`            // the node is behind, or cannot confirm that it is not
	Problems []string `json:"problems,omitempty"` // why the node is unhealthy
}

// Summary describes whether the node is up to date, and where its blocks come from. It has one more line per problem.
func (s *Status) Summary() string {
	var text string
	switch {
	case s.Syncing && s.Tip > s.Height:
		text = fmt.Sprintf("the node is not synced: it is %d sequencer blocks behind", s.Tip-s.Height)
	case s.Syncing:
		text = "the node may not be synced: no operator has reported the sequencer's height recently"
	case s.Silent:
		text = "blocks come from Ethereum alone, because no checkpoint of the sequencer has arrived in time"
	default:
		text = "blocks come from the sequencer"
	}
	return strings.Join(append([]string{text}, s.Problems...), "\nproblem: ")
}

// api is the JSON-RPC namespace espresso.
type api struct{ node *Node }

// Status is espresso_status.
func (a api) Status() (*Status, error) {
	n, terms := a.node, a.node.genesis.Terms
	chain := n.chain.BlockChain()
	begin, err := derive.CursorOf(chain.Genesis().Header())
	if err != nil {
		return nil, err
	}
	silent := n.inOutage.Load()
	out := &Status{ChainID: n.genesis.chainID(), Namespace: uint64(terms.Namespace), Contract: terms.Contract,
		L1Chain: terms.L1Chain, L1Start: begin.L1, Partners: []uint64{}, Block: number(chain.CurrentBlock()),
		Finalized: number(chain.CurrentFinalBlock()), Height: n.passed.Load(),
		Checkpoint: uint64(n.from.Ethereum.Checkpoint()), L1Block: n.from.Ethereum.Final().Number, Silent: silent}
	out.Tip, out.Syncing = n.monitor.tip.Load(), n.monitor.blocksBehind(out.Height, chain.CurrentBlock().Time) > 0
	for _, problem := range n.monitor.problems() {
		out.Problems = append(out.Problems, problem.Detail)
	}
	for _, p := range terms.Partners {
		out.Partners = append(out.Partners, p.ChainID)
	}
	return out, nil
}

func number(h *gethtypes.Header) uint64 {
	if h == nil {
		return 0
	}
	return h.Number.Uint64()
}
