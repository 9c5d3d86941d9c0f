package beaconchain

// genesisForks maps the chain ID of each public network to the fork version that its deposits are signed for.
var genesisForks = map[uint64][4]byte{
	1:          {},                       // mainnet
	560_048:    {0x10, 0x00, 0x09, 0x10}, // Hoodi
	11_155_111: {0x90, 0x00, 0x00, 0x69}, // Sepolia
}

// GenesisFork returns the fork version that deposits on a public network are signed for. For other chains, use
// Node.Genesis.
func GenesisFork(chainID uint64) (fork [4]byte, known bool) {
	fork, known = genesisForks[chainID]
	return fork, known
}
