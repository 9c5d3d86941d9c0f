package client

import (
	"errors"
	"fmt"
	"os"
	"sync"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/finality"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

var (
	// ErrProof is wrapped by every error for invalid data. The node that sent the data is faulty, so try another one.
	ErrProof = errors.New("not proven")
	// ErrNotYetKnown means that a proof is valid, but does not show that the payload was erasure-coded correctly. Retry
	// later, when the node may have a certificate for that, or check the whole payload with Verifier.Payload.
	ErrNotYetKnown = errors.New("not yet known: no availability certificate")
	// ErrTable means that the verifier does not have the stake table of the required epoch.
	ErrTable = errors.New("no stake table for this epoch")
)

func unproven(format string, args ...any) error {
	return fmt.Errorf("%w: %w", ErrProof, fmt.Errorf(format, args...))
}

// Tables is a function that returns the trusted stake table of an epoch, or an error that wraps ErrTable.
type Tables func(types.Epoch) (*committee.Committee, error)

// FixedTable returns a Tables function that knows only c's epoch. The genesis table is valid for epochs 0 and 1.
func FixedTable(c *committee.Committee) Tables {
	return func(e types.Epoch) (*committee.Committee, error) {
		switch {
		case e == c.Epoch():
			return c, nil
		case c.Epoch() == 0 && e == 1:
			return c.WithEpoch(1, c.Seed()), nil
		default:
			return nil, fmt.Errorf("%w: need epoch %d, but the trusted table is for epoch %d", ErrTable, e, c.Epoch())
		}
	}
}

// Verifier checks proofs against trusted stake tables. It makes no network requests itself.
type Verifier struct {
	domain types.Domain
	tables Tables
	chain  *Chain       // nil if the verifier cannot learn further tables
	epochs types.Params // zero if the length of an epoch is unknown

	encryptionKeys encryptionKeys
	blobEncoders   sync.Pool // of *epochEncoder
}

// NewVerifier returns a verifier that trusts the given stake tables, and checks signatures for the given domain.
func NewVerifier(domain types.Domain, tables Tables) *Verifier {
	return &Verifier{domain: domain, tables: tables}
}

// NewFollower returns a verifier that takes its stake tables from c. Client methods such as Verified, Prove and Follow
// fetch and verify the tables of later epochs as they are needed.
func NewFollower(c *Chain) *Verifier {
	return &Verifier{domain: c.domain, tables: c.Table, chain: c, epochs: c.params}
}

// Trust returns a verifier that trusts one stake table. With a genesis table and a nonzero params.EpochBlocks, it can
// verify blocks of any epoch. Otherwise it can only verify the table's own epoch.
func Trust(domain types.Domain, params types.Params, table *committee.Committee) *Verifier {
	if table.Epoch() > 0 || params.EpochBlocks == 0 {
		return &Verifier{domain: domain, tables: FixedTable(table), epochs: params}
	}
	return NewFollower(NewChain(domain, params, table))
}

// TrustFile is like Trust, but reads the stake table from a file. `espresso client table` creates that file from
// Ethereum.
func TrustFile(path string) (*Verifier, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read the stake table: %w", err)
	}
	table, com, err := schema.ParseStakeTable(raw)
	if err != nil {
		return nil, fmt.Errorf("read the stake table %s: %w", path, err)
	}
	return Trust(table.Domain(), types.Params{EpochBlocks: table.Blocks}, com), nil
}

// Namespace holds one namespace's transactions in a finalized block.
type Namespace struct {
	Height       types.Height
	Block        types.Hash
	TimestampMs  uint64
	L1           types.L1Ref // an Ethereum block that was finalized before this block was built
	ID           types.NamespaceID
	Transactions []payload.Transaction // in sequence order, or empty if the block has none for this namespace
	// Bytes is all data of the namespace, including the length prefixes and anything that is not a transaction.
	Bytes []byte
	Epoch types.Epoch // the epoch of the block
	// Namespaces is the number of namespaces in the block's payload.
	Namespaces int
	// Padded is true if the block has types.FlagPadded, which selects the rules for decryption and fair ordering.
	Padded bool
	// WithHubs is true if the block has types.FlagHubs. Its payload may then have no soundness certificate.
	WithHubs bool
}

// Finality verifies that a block is final, and returns its hashed fields. Use the result only if the error is nil. The
// error wraps ErrProof if the proof is invalid, and ErrTable if the stake table is unknown.
func (v *Verifier) Finality(f *schema.Finality) (*types.Words, error) {
	block, c, err := v.checkLinks(f)
	if err != nil {
		return nil, err
	}
	return block, v.Checkpoint(c)
}

// checkLinks verifies all of a finality proof except its quorum certificate. It runs first, because hashes are much
// cheaper to check than a BLS signature.
func (v *Verifier) checkLinks(f *schema.Finality) (*types.Words, *types.Checkpoint, error) {
	p, err := f.Decode()
	if err != nil {
		return nil, nil, unproven("%w", err)
	}
	if p.Block.Hash() != types.Hash(f.Hash) || uint64(p.Block.Height) != f.Height {
		return nil, nil, unproven("the header at height %d does not hash to %s", f.Height, f.Hash)
	}
	if err := p.CheckLinks(); err != nil {
		return nil, nil, unproven("%w", err)
	}
	return &p.Block, p.Checkpoint, v.chain.checkLinksAgainstAnchor(p)
}

// Checkpoint verifies that c.Parent is final, from a single quorum certificate for its child (rule R15 in
// docs/internals/protocol.md). It needs the stake table of the child's epoch.
func (v *Verifier) Checkpoint(c *types.Checkpoint) error {
	if c.Parent.Closing() {
		return unproven("a closing block is not part of the chain")
	}
	if err := v.chain.checkAnchored(&c.Parent); err != nil {
		return err
	}
	table, err := v.tables(c.Child.Slot.Epoch)
	if err != nil {
		return err
	}
	if err := finality.Verify(verify.BLS{}, v.domain, table, c); err != nil {
		return unproven("certificate: %w", err)
	}
	return nil
}

// Namespace verifies a namespace proof, including the block's finality, and returns the transactions. If the error is
// ErrNotYetKnown, the result is provisional. It is correct if the payload was encoded correctly, and otherwise the
// block counts as empty.
func (v *Verifier) Namespace(p *schema.NamespaceProof) (*Namespace, error) {
	block, checkpoint, err := v.checkLinks(&p.Finality)
	if err != nil {
		return nil, err
	}
	if uint64(block.Height) != p.Height {
		return nil, unproven("the block is at height %d, not %d", block.Height, p.Height)
	}
	out := &Namespace{Height: block.Height, Block: block.Hash(), TimestampMs: block.Header.TimestampMs,
		L1: block.Header.L1, ID: types.NamespaceID(p.Namespace), Epoch: block.Slot.Epoch, Padded: block.Padded(),
		WithHubs: block.WithHubs()}
	if p.BadEncoding != nil {
		if err := v.checkBadEncoding(block, checkpoint, p); err != nil {
			return nil, err
		}
		return out, nil
	}
	params, err := v.params(block)
	if err != nil {
		return nil, err
	}
	proof, err := payload.DecodeProof(p.Proof)
	if err != nil {
		return nil, unproven("namespace proof: %w", err)
	}
	data, err := payload.Verify(&block.Header, schema.Table(p.Table), params.Code, out.ID, proof)
	if err != nil {
		return nil, unproven("namespace %d: %w", out.ID, err)
	}
	out.Bytes, out.Namespaces = data, len(p.Table)
	for tx := range payload.Of(schema.Table(p.Table), out.ID, data) {
		out.Transactions = append(out.Transactions, payload.Transaction{Namespace: out.ID, Data: tx})
	}
	if err := v.Checkpoint(checkpoint); err != nil {
		return nil, err
	}
	if !proof.Present {
		return out, nil // an absent namespace is empty whether or not the encoding is valid
	}
	switch {
	case p.Soundness != nil:
		err = v.soundness(block, p.Soundness)
	case p.Payload != nil:
		err = v.Payload(block, schema.Table(p.Table), p.Payload)
	default:
		return out, ErrNotYetKnown
	}
	if err != nil {
		return nil, err
	}
	return out, nil
}

// checkBadEncoding verifies that a finalized block counts as empty, because its erasure-coded shards do not decode to a
// payload that matches the header's commitment (docs/internals/tiramisu.md).
func (v *Verifier) checkBadEncoding(block *types.Words, c *types.Checkpoint, p *schema.NamespaceProof) error {
	table := schema.Table(p.Table)
	if err := payload.Check(&block.Header, table); err != nil {
		return unproven("payload: %w", err)
	}
	if err := v.Checkpoint(c); err != nil {
		return err
	}
	params, err := v.params(block)
	if err != nil {
		return err
	}
	encoder, err := savoiardi.NewEncoder(params)
	if err != nil {
		return err
	}
	if err := params.VerifyBadEncoding(encoder, payload.ClaimOf(&block.Header, table), p.BadEncoding); err != nil {
		return unproven("payload: %w", err)
	}
	return nil
}

func (v *Verifier) params(block *types.Words) (*savoiardi.Params, error) {
	table, err := v.tables(block.Slot.Epoch)
	if err != nil {
		return nil, err
	}
	return savoiardi.NewParams(table.Weights())
}

// soundness verifies a certificate in which operators with more than one third of the stake confirm that they
// re-encoded the payload and got the same commitment.
func (v *Verifier) soundness(block *types.Words, s *schema.Soundness) error {
	cert := s.Cert()
	if cert.Epoch != block.Slot.Epoch || cert.Payload != block.Header.Payload {
		return unproven("the availability certificate is for a different payload or epoch")
	}
	table, err := v.tables(cert.Epoch)
	if err != nil {
		return err
	}
	weight, err := table.Weight(cert.Signers)
	if err != nil {
		return unproven("availability certificate: %w", err)
	}
	if weight < table.Blocking() {
		return unproven("availability certificate has weight %d, need %d", weight, table.Blocking())
	}
	digest := v.domain.Digest(types.Availability{Epoch: cert.Epoch, Payload: cert.Payload})
	if err := table.VerifyAggregate(cert.Signers, digest, cert.Sig); err != nil {
		return unproven("availability certificate: %w", err)
	}
	return nil
}

// Payload verifies a complete payload by erasure-coding it again and comparing the result with the header's commitment.
// It needs no certificate of correct encoding. The caller must already have verified that block is final.
func (v *Verifier) Payload(block *types.Words, table []types.Namespace, raw []byte) error {
	return checkPayload(&block.Header, table, raw, func() (*savoiardi.Encoder, error) { return v.encoder(block) })
}

// encoder returns an encoder for the erasure code of the block's epoch.
func (v *Verifier) encoder(block *types.Words) (*savoiardi.Encoder, error) {
	params, err := v.params(block)
	if err != nil {
		return nil, err
	}
	return savoiardi.NewEncoder(params)
}
