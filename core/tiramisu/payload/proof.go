package payload

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// Proof proves the complete contents of one namespace in a payload, or that the namespace is absent.
type Proof struct {
	Present bool
	Data    []byte               // The namespace's bytes, if it is present.
	Range   savoiardi.RangeProof // Proof for Data, if the namespace is present.
	// If the namespace is absent, the Merkle root over all shards, to recompute the commitment.
	Root types.Hash
}

// Constants of the proof encoding. A path has at most two hashes for each level of three Merkle trees: those of the
// range's first and last shard, and the one over all shards.
const (
	maxPath      = 2 * 3 * 32
	proofVersion = 1
)

// Prove returns the proof for namespace id in a payload. roots must be the result of savoiardi.Encoder.ShardRoots.
func Prove(payload []byte, table []types.Namespace, code savoiardi.Code, roots []types.Hash,
	id types.NamespaceID) (*Proof, error) {
	if len(payload) == 0 {
		return &Proof{}, nil
	}
	start, end, ok := Find(table, id)
	if !ok {
		root, err := savoiardi.ShardTreeRoot(code, roots)
		return &Proof{Root: root}, err
	}
	r, err := code.ProveRange(payload, roots, start, end)
	if err != nil {
		return nil, fmt.Errorf("prove namespace %d: %w", id, err)
	}
	return &Proof{Present: true, Data: payload[start:end], Range: *r}, nil
}

// Verify checks a proof for namespace id against a header and its namespace table. code must be the Code that
// savoiardi.NewParams returns for the epoch's weights. It returns the namespace's bytes, or nil if the namespace is
// absent. Use Of to split them into transactions.
func Verify(h *types.Header, table []types.Namespace, code savoiardi.Code, id types.NamespaceID,
	p *Proof) ([]byte, error) {
	if err := Check(h, table); err != nil {
		return nil, err
	}
	claim := ClaimOf(h, table)
	start, end, ok := Find(table, id)
	if ok != p.Present {
		return nil, fmt.Errorf("%w: namespace %d has present=%t in the proof, but present=%t in the table",
			savoiardi.ErrProof, id, p.Present, ok)
	}
	switch {
	case claim.Empty():
		return nil, nil // The empty commitment implies an empty table.
	case !ok:
		return nil, verifyAbsent(claim, code, id, p)
	case uint64(len(p.Data)) != uint64(end-start):
		return nil, fmt.Errorf("%w: namespace %d has %d bytes, but the table lists %d", savoiardi.ErrLength, id,
			len(p.Data),
			end-start)
	}
	if err := code.VerifyRange(claim, start, p.Data, &p.Range); err != nil {
		return nil, fmt.Errorf("namespace %d: %w", id, err)
	}
	return p.Data, nil
}

func verifyAbsent(claim savoiardi.Claim, code savoiardi.Code, id types.NamespaceID, p *Proof) error {
	if err := code.Check(); err != nil {
		return err
	}
	if savoiardi.Commit(code, claim.Size, claim.Table, p.Root) != claim.Commitment {
		return fmt.Errorf("%w: the table without namespace %d does not match commitment %s", savoiardi.ErrProof, id,
			claim.Commitment)
	}
	return nil
}

// EncodeProof returns the canonical encoding: version u8 ‖ present u8, followed by either (data, head, tail, path) or
// the root.
func EncodeProof(p *Proof) []byte {
	w := types.Writer{}
	w.U8(proofVersion)
	if !w.Option(p.Present) {
		w.Raw(p.Root[:])
		return w.Bytes()
	}
	w.Var(p.Data)
	w.Var(p.Range.Head)
	w.Var(p.Range.Tail)
	w.U32(uint32(len(p.Range.Path)))
	for i := range p.Range.Path {
		w.Raw(p.Range.Path[i][:])
	}
	return w.Bytes()
}

// DecodeProof decodes the output of EncodeProof and rejects any other input.
func DecodeProof(b []byte) (*Proof, error) {
	r, p := types.NewReader(b), &Proof{}
	if v := r.U8(); v != proofVersion {
		r.Fail("unsupported proof version %d", v)
	}
	if p.Present = r.Option(); p.Present {
		p.Data = r.Var(savoiardi.MaxPayload)
		p.Range.Head = r.Var(savoiardi.ChunkSize)
		p.Range.Tail = r.Var(savoiardi.ChunkSize)
		for range r.Count(maxPath, len(types.Hash{})) {
			p.Range.Path = append(p.Range.Path, r.Hash())
		}
	} else {
		p.Root = r.Hash()
	}
	if err := r.Finish(); err != nil {
		return nil, err
	}
	return p, nil
}
