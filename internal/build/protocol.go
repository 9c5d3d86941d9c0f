package build

import "github.com/espresso-avs/espresso/core/types"

const (
	// ReleasedProtocol is the newest protocol version that this binary runs on every network.
	ReleasedProtocol = types.ProtocolHubs
	// devnetChainID is the Ethereum chain id of the devnet and of the tests.
	devnetChainID = 31337
)

// NewestProtocol returns the newest protocol version that this binary may run on a network. Only the devnet and the
// tests run a version that is not released, because its rules can still change.
func NewestProtocol(network types.Domain) types.Protocol {
	if network.ChainID == devnetChainID {
		return types.ProtocolLatest
	}
	return ReleasedProtocol
}
