package daemon

import (
	"slices"
)

// Kind identifies a long-running command. It is an index in Services.
type Kind int

// These are the long-running commands.
const (
	KindOperator Kind = iota
	KindNode
	KindAggregator
	KindSlasher
	KindRelay
	KindBuilder
	KindSigner
	KindRollup
	KindPreconfer
	KindAltDA
	KindPodWatch
	KindAttester
	KindSlasherWatch
)

// Service describes a long-running command.
type Service struct {
	Command string // The words after "espresso".
	Setting string // The key or flag with the address of /healthz.
	Job     string // What the service must have done recently to be healthy. docs/running/monitoring.md repeats it.
}

// Services lists every long-running command. The runner cannot start any other.
var Services = [...]Service{
	KindOperator:     {"operator run", "api.listen", "Vote on new blocks, and store and serve their data."},
	KindNode:         {"node", "api.listen", "Verify, store and serve new blocks."},
	KindAggregator:   {"aggregator run", "listen", "Post new checkpoints to the light client contract."},
	KindSlasher:      {"slasher run", "listen", "Collect evidence from operators, and submit it to Ethereum."},
	KindRelay:        {"cocoa", "listen", "Store and deliver the payloads of the current operators."},
	KindBuilder:      {"builder run", "listen", "Offer undecided transactions to the current leaders."},
	KindSigner:       {"signer run", "health_listen", "Sign the votes of one connected node."},
	KindRollup:       {"rollup run", "listen", "Derive the rollup from new sequencer and Ethereum blocks."},
	KindPreconfer:    {"preconfer run", "listen", "Buy rounds, and preconfirm their transactions."},
	KindAltDA:        {"altda", "listen", "Store and return an OP Stack chain's inputs, with verified proofs."},
	KindPodWatch:     {"operator pod watch", "--listen", "Prove new beacon chain slashings to EigenLayer."},
	KindAttester:     {"rollup attest", "--listen", "Attest to the rollup's new state roots."},
	KindSlasherWatch: {"slasher watch", "--listen", "Report new evidence against one operator."},
}

// respondsInText reports whether the service's /healthz has a body in plain text instead of JSON.
func (k Kind) respondsInText() bool {
	return slices.Contains([]Kind{KindAggregator, KindSlasher, KindPodWatch, KindAttester, KindSlasherWatch}, k)
}
