package types

// L1Ref identifies an Ethereum block. The hash identifies the block, and the number is used for ordering.
type L1Ref struct {
	Number uint64
	Hash   Hash
}

// FlagClosing marks a closing block (Rule R12). A closing block is empty, has the same height as the epoch's last
// block, and is not part of the chain. It only serves to make that last block final.
const FlagClosing uint64 = 1

// FlagPadded is set in exactly the blocks of ProtocolPadded and later versions. A reader of a namespace takes its rules
// from this flag, because it verifies single blocks and does not know the protocol of their epoch.
const FlagPadded uint64 = 2

// Header holds the fields of a block other than its position in the chain. Fields that do not apply are zero.
type Header struct {
	Flags       uint64
	Payload     Hash   // Payload commitment (see docs/internals/tiramisu.md).
	PayloadSize uint64 // Payload size in bytes.
	DACert      Hash   // Hash of the DA certificate, or zero if there is none.
	L1          L1Ref  // An L1 block that the proposer has seen finalized.
	TimestampMs uint64 // Unix time in milliseconds.
	TreeRoot    Hash   // Root of the Tree of all earlier blocks.
	Proposer    OperatorIndex
	FeeAccount  Address // Account of the builder that pays the fee.
	FeeGwei     uint64
	// NextTable is only set in an epoch root, the block five heights before the end of an epoch. It is the commitment
	// to the stake table of epoch+2. If it is zero, that epoch reuses the table of epoch+1, which retains its original
	// expiry.
	NextTable Hash
	// CoinSeed is the hash of the secret sharing (dealing) behind the next epoch's common coin (Rule R10). At most one
	// header per epoch sets it, and none with hubs. In the genesis block, it is the leader seed of epochs 0 and 1.
	CoinSeed Hash
	// BeaconInput is the input of the randomness beacon: the hash of the QC for the epoch root, the block that fixes a
	// future stake table. Only the block after the root sets it.
	BeaconInput  Hash
	BeaconOutput Hash // Hash of the randomness beacon's output. At most one header sets it per input.
	BeaconProof  Hash // Hash of the proof for that output. With hubs, see also Words.NextDealing.
}

// Words holds the hashed fields of a block. They are all that a contract or a light client needs to see.
type Words struct {
	Slot    Slot
	Height  Height
	Parent  Hash
	Justify Slot // Slot of the QC that certifies the parent.
	Header  Header
}

// WordCount is the number of 32-byte words that a block hash covers.
const WordCount = 26

// List returns the fields in abi.encode order. The Solidity struct has the same fields in the same order.
func (w *Words) List() [WordCount]Hash {
	h := &w.Header
	return [WordCount]Hash{
		uintWord(uint64(w.Slot.Epoch)), uintWord(uint64(w.Slot.Era)), uintWord(uint64(w.Slot.View)),
		uintWord(uint64(w.Slot.Lane)),
		uintWord(uint64(w.Height)), w.Parent,
		uintWord(uint64(w.Justify.Epoch)), uintWord(uint64(w.Justify.Era)), uintWord(uint64(w.Justify.View)),
		uintWord(uint64(w.Justify.Lane)),
		uintWord(h.Flags), h.Payload, uintWord(h.PayloadSize), h.DACert, uintWord(h.L1.Number), h.L1.Hash,
		uintWord(h.TimestampMs), h.TreeRoot,
		uintWord(uint64(h.Proposer)), addressWord(h.FeeAccount), uintWord(h.FeeGwei), h.NextTable, h.CoinSeed,
		h.BeaconInput, h.BeaconOutput, h.BeaconProof,
	}
}

// Hash returns the block hash, keccak256(abi.encode(fields)).
func (w *Words) Hash() Hash {
	list := w.List()
	return hashWords(list[:]...)
}

// Closing reports whether this is a closing block, an empty block that only serves to make an epoch's last block final
// (Rule R12).
func (w *Words) Closing() bool { return w.Header.Flags&FlagClosing != 0 }

// Padded reports whether the block has FlagPadded.
func (w *Words) Padded() bool { return w.Header.Flags&FlagPadded != 0 }

// Namespace is one row of the namespace table. The namespace's bytes run from the previous row's End to this row's End.
type Namespace struct {
	ID    NamespaceID
	End   uint32 // Exclusive byte offset in the payload.
	Count uint32 // Number of transactions.
}

// MaxNamespaces is the maximum number of rows in a namespace table.
const MaxNamespaces = 16_384

// Block is a block as proposed by a leader: the hashed fields, the supporting certificates and the namespace table.
type Block struct {
	Words
	Cert       QC                // The parent's QC, for slot Words.Justify and block Words.Parent.
	TC         *TC               // Set if the parent's QC is not from the previous view (Rule R2).
	Coin       *CoinCert         // Set if the parent's QC is from a fallback era.
	DA         *AvailabilityCert // The certificate that hashes to Header.DACert, or a HubNote.
	Namespaces []Namespace       // Covered by the payload commitment.
	Builder    *AccountSignature // The fee account's signature on its Offer, if there is a fee.
	// Beacon is the encoded beacon.Output that matches Header.BeaconOutput and Header.BeaconProof. It is empty if those
	// are zero.
	Beacon []byte
	Ready  *ReadyCert    // Set if the header proposes a new protocol version.
	Alive  *Signed[Vote] // A recent vote from the operator whose suspension the header ends.
}

// MaxBeacon is the maximum length of Block.Beacon in bytes.
const MaxBeacon = 1024

// GenesisParams determines block 0. The light client on L1 starts from the same values (see docs/admin/deploying.md).
type GenesisParams struct {
	L1           L1Ref // Parent of the L1 block that fixed the initial operators' stake.
	TimestampMs  uint64
	Table        Hash // Commitment to the stake table of epochs 0 and 1.
	Seed         Hash // Leader seed of epochs 0 and 1.
	EmptyPayload Hash // Commitment to an empty payload.
}

// GenesisSeed returns the leader seed of epochs 0 and 1, keccak256(abi.encode(l1 hash, table)). It is derived from L1
// data so that the deployer does not pick it.
func GenesisSeed(l1 Hash, table Hash) Hash { return hashWords(l1, table) }

// Genesis returns block 0. The certificate that opens epoch 0 certifies it without any signature (Rule R12).
func Genesis(p GenesisParams) *Block {
	w := Words{Header: Header{Payload: p.EmptyPayload, L1: p.L1, TimestampMs: p.TimestampMs,
		TreeRoot: EmptyTree().Root(), NextTable: p.Table, CoinSeed: p.Seed}}
	return &Block{Words: w}
}
