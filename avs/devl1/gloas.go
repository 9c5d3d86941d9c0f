package devl1

import (
	"errors"
	"path/filepath"

	"github.com/espresso-avs/espresso/avs/beaconchain"
)

// ForkToGloas mines a block with which the beacon chain forks from Fulu to Gloas, unless it already has. From then on,
// its states use progressive Merkle trees, which EigenPods cannot verify, and each beacon block applies the requests of
// the previous execution block. The fork is stored in DataDir. It does not change the execution rules.
func (l *L1) ForkToGloas() error {
	if l.producer.beacon.gloas.Load() != 0 {
		return nil
	}
	return l.producer.do(request{gloas: true, blocks: 1})
}

// forkToGloas makes the next block the first one of Gloas. Only the block producer calls it.
func (b *beaconChain) forkToGloas() error {
	if b.gloas.Load() != 0 {
		return nil
	}
	inputs := b.inputs
	if inputs.Version < versionDeposits { // A higher version would change its genesis block.
		return errors.New("this devnet is too old to fork to Gloas: use another data directory")
	}
	inputs.Version, inputs.GloasBlock = versionGloas, b.chain.CurrentBlock().Number.Uint64()+1
	if b.file != "" {
		if err := inputs.write(filepath.Join(filepath.Dir(b.file), genesisInputsFile)); err != nil {
			return err
		}
	}
	b.gloas.Store(inputs.GloasBlock)
	return nil
}

// isGloas reports whether the execution block with this number belongs to a Gloas beacon block.
func (b *beaconChain) isGloas(number uint64) bool {
	first := b.gloas.Load()
	return first != 0 && number >= first
}

// spec returns the chain's parameters, including the epoch of the fork once it has happened.
func (b *beaconChain) spec() beaconchain.Spec {
	spec := beaconSpec()
	if first := b.chain.GetHeaderByNumber(b.gloas.Load()); first != nil && first.Number.Sign() > 0 {
		spec.GloasEpoch = b.slotOf(first) / slotsPerEpoch
	}
	return spec
}
