package schema

import (
	"encoding/hex"
	"fmt"

	"github.com/espresso-avs/espresso/core/finality"
	"github.com/espresso-avs/espresso/core/types"
)

// MaxPath limits the number of headers in a finality proof that link the proven block to a later, certified one.
const MaxPath = finality.MaxHeaders

// Hex is a byte slice that is encoded as 0x-prefixed hex.
type Hex []byte

// MarshalText implements encoding.TextMarshaler.
func (h Hex) MarshalText() ([]byte, error) { return []byte("0x" + hex.EncodeToString(h)), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (h *Hex) UnmarshalText(b []byte) error {
	if len(b) < 2 || b[0] != '0' || b[1] != 'x' {
		return malformed("want 0x and hex digits")
	}
	out, err := hex.DecodeString(string(b[2:]))
	if err != nil {
		return malformed("%v", err)
	}
	*h = out
	return nil
}

// Finality proves that a block is final with a single quorum certificate (rule R15 in docs/internals/protocol.md).
//
//	block ◄─ path[0] ◄─ … ◄─ checkpoint.parent ◄─ checkpoint.child ◄─ certificate
//
// Path holds the consecutive headers from the block's child up to checkpoint.parent. If no steady commit is near enough
// for that, TreePath holds the block's Merkle path in the tree of checkpoint.parent instead. If both are empty, the
// block is checkpoint.parent.
type Finality struct {
	Height     uint64       `json:"height"`
	Hash       BlockHash    `json:"hash"`
	Header     Header       `json:"header"`
	Path       []Header     `json:"path"`
	Checkpoint Checkpoint   `json:"checkpoint"`
	TreePath   []types.Hash `json:"tree_path,omitempty"`
}

// NewFinality returns the JSON form of a proof.
func NewFinality(p *finality.Proof) *Finality {
	out := &Finality{Height: uint64(p.Block.Height), Hash: BlockHash(p.Block.Hash()), Header: NewHeader(&p.Block),
		Path: make([]Header, len(p.Headers)), Checkpoint: NewCheckpoint(p.Checkpoint), TreePath: p.Path}
	for i := range p.Headers {
		out.Path[i] = NewHeader(&p.Headers[i])
	}
	return out
}

// Decode returns the proof in f, or an error if it is malformed. It verifies neither the links nor the checkpoint.
func (f *Finality) Decode() (*finality.Proof, error) {
	if len(f.Path) > MaxPath {
		return nil, fmt.Errorf("path has %d headers, but the limit is %d", len(f.Path), MaxPath)
	}
	c, err := f.Checkpoint.Decode()
	if err != nil {
		return nil, fmt.Errorf("checkpoint: %w", err)
	}
	p := &finality.Proof{Block: f.Header.Words(), Path: f.TreePath, Checkpoint: c}
	for i := range f.Path {
		p.Headers = append(p.Headers, f.Path[i].Words())
	}
	return p, nil
}

// Checkpoint is a finality proof of the kind that the aggregator posts to Ethereum. Bytes is the output of
// types.EncodeCheckpoint. The other fields repeat its content for display, and are not verified.
type Checkpoint struct {
	Bytes       Hex         `json:"bytes"`
	Child       Header      `json:"child"`
	Parent      Header      `json:"parent"`
	Certificate Certificate `json:"certificate"`
}

// Certificate is a quorum certificate (QC).
type Certificate struct {
	Slot      Slot            `json:"slot"`
	Block     BlockHash       `json:"block"`
	Justify   Rank            `json:"justify"`
	Signers   []uint32        `json:"signers"`
	Signature types.Signature `json:"signature"`
}

// Rank orders quorum certificates: by epoch, then by era (a part of an epoch with one consensus mode), then by view.
type Rank struct {
	Epoch types.Epoch `json:"epoch"`
	Era   types.Era   `json:"era"`
	View  types.View  `json:"view"`
}

// NewCheckpoint returns the JSON form of a checkpoint.
func NewCheckpoint(c *types.Checkpoint) Checkpoint {
	return Checkpoint{
		Bytes:       types.EncodeCheckpoint(c),
		Child:       NewHeader(&c.Child),
		Parent:      NewHeader(&c.Parent),
		Certificate: NewCertificate(&c.Cert),
	}
}

// Decode parses c.Bytes. It returns an error if they are malformed, but does not verify the signature.
func (c *Checkpoint) Decode() (*types.Checkpoint, error) { return types.DecodeCheckpoint(c.Bytes) }

// NewCertificate returns the JSON form of a quorum certificate.
func NewCertificate(q *types.QC) Certificate {
	out := Certificate{Slot: Slot(q.Slot), Block: BlockHash(q.Block), Justify: Rank(q.Justify), Signers: []uint32{},
		Signature: q.Sig}
	for i := range q.Signers.All() {
		out.Signers = append(out.Signers, uint32(i))
	}
	return out
}

// NamespaceProof proves that a block is final, that it contains exactly these bytes for a namespace, and that its
// payload was encoded correctly. It is self-contained, so it can be saved and later verified offline against the stake
// tables of its block and its certificate.
type NamespaceProof struct {
	Height    uint64   `json:"height"`
	Namespace uint64   `json:"namespace"`
	Finality  Finality `json:"finality"`
	// Table locates each namespace in the block's payload. The header's payload commitment covers it.
	Table []Namespace `json:"ns_table"`
	// Proof is an encoded payload.Proof against the header's payload commitment. It contains the namespace's bytes.
	Proof []byte `json:"namespace_proof"`
	// Soundness certifies that the payload was erasure-coded correctly, and is signed by more than one third of the
	// stake. If the node does not have it yet, it is nil and the client must re-encode the payload.
	Soundness *Soundness `json:"soundness,omitempty"`
	// Payload is the block's complete payload. Nodes do not set it. A client that checked the erasure coding itself
	// stores the payload here, in place of the certificate in Soundness.
	Payload []byte `json:"raw_payload,omitempty"`
	// BadEncoding proves that the payload was encoded incorrectly, so that the block counts as empty. If it is set,
	// Proof, Soundness and Payload are absent.
	BadEncoding []byte `json:"bad_encoding,omitempty"`
}

// Soundness is a soundness (availability) certificate. Its signers confirm that a payload was encoded correctly.
type Soundness struct {
	Epoch     types.Epoch     `json:"epoch"`
	Payload   PayloadHash     `json:"payload_commitment"`
	Signers   Hex             `json:"signers"` // bitmap, least significant bit first
	Signature types.Signature `json:"signature"`
}

// NewSoundness returns the JSON form of a certificate of correct payload encoding, or nil if c is nil.
func NewSoundness(c *types.AvailabilityCert) *Soundness {
	if c == nil {
		return nil
	}
	return &Soundness{c.Epoch, PayloadHash(c.Payload), Hex(c.Signers), c.Sig}
}

// Cert converts s to a types.AvailabilityCert, without verifying it.
func (s *Soundness) Cert() types.AvailabilityCert {
	return types.AvailabilityCert{Epoch: s.Epoch, Payload: types.Hash(s.Payload), Signers: types.Bitmap(s.Signers),
		Sig: s.Signature}
}
