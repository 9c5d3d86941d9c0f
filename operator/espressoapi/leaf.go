package espressoapi

import (
	"context"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// leafResponse is a consensus block and its quorum certificate. The certificate is null until the block's child is
// final.
type leafResponse struct {
	Leaf leaf  `json:"leaf"`
	QC   *cert `json:"qc"`
}

type leaf struct {
	View     types.View       `json:"view_number"`
	Justify  cert             `json:"justify_qc"`
	Parent   schema.BlockHash `json:"parent_commitment"`
	Header   header           `json:"block_header"`
	Proposer types.Address    `json:"proposer_id"`
}

// cert is a quorum certificate. The signature has its own JSON key, because the signed statement and the keys differ
// from Espresso's.
type cert struct {
	Leaf    schema.BlockHash    `json:"leaf_commitment"`
	View    types.View          `json:"view_number"`
	Genesis bool                `json:"genesis"`
	BN254   *schema.Certificate `json:"BN254"` // null if it has no signers, as for the genesis block
}

func certOf(q *types.QC) cert {
	out := cert{Leaf: schema.BlockHash(q.Block), View: q.Slot.View, Genesis: len(q.Signers) == 0}
	if !out.Genesis {
		c := schema.NewCertificate(q)
		out.BN254 = &c
	}
	return out
}

func (s *server) leafResponse(ctx context.Context, b *types.Block) (any, error) {
	committee, err := s.node.Committee(ctx, b.Slot.Epoch)
	if err != nil {
		return nil, err
	}
	out := leafResponse{Leaf: leaf{View: b.Slot.View, Justify: certOf(&b.Cert), Parent: schema.BlockHash(b.Parent),
		Header: s.headerOf(b), Proposer: committee.Member(b.Header.Proposer).Operator}}
	if b.Height < s.node.Tip() {
		child, err := s.node.Block(ctx, b.Height+1)
		if err != nil {
			return nil, err
		}
		qc := certOf(&child.Cert)
		out.QC = &qc
	}
	return out, nil
}
