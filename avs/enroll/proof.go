package enroll

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/configfile"
)

const (
	proofVersion  = 1
	maxProofBytes = 4 << 10
	g1Bytes       = 64
	g2Bytes       = 128
)

// Proof is an exported proof of possession of a BLS key. It lets one operator register that key with one AVS, from a
// machine that does not have the key. It contains no secret.
type Proof struct {
	Version   int             `json:"version"`
	ChainID   uint64          `json:"chain_id"`
	AVS       common.Address  `json:"avs"`
	Operator  common.Address  `json:"operator"`
	PublicKey hexutil.Bytes   `json:"public_key"`
	Signature types.Signature `json:"signature"`
	Socket    string          `json:"socket,omitempty"` // The node's address. The signature does not cover it.
}

// Prove returns the proof of possession of the configured BLS key.
func (o *Operator) Prove(ctx context.Context) (*Proof, error) {
	if o.cfg.BLS == nil {
		return nil, errors.New("a proof of possession needs the BLS key")
	}
	signature, err := o.signPossession(ctx)
	if err != nil {
		return nil, err
	}
	return &Proof{
		Version:   proofVersion,
		ChainID:   o.cfg.Deployment.ChainID,
		AVS:       o.cfg.Deployment.EspressoAVS,
		Operator:  o.cfg.operator(),
		PublicKey: keyData(o.cfg.BLS.Public()),
		Signature: signature,
		Socket:    o.cfg.Socket,
	}, nil
}

// Encode returns the content of a proof's file.
func (p *Proof) Encode() ([]byte, error) {
	text, err := json.MarshalIndent(p, "", "  ")
	return append(text, '\n'), err
}

// LoadProof reads a proof's file. Operator.ProvenKey verifies the result.
func LoadProof(path string) (*Proof, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read the proof of possession: %w", err)
	}
	text, err := io.ReadAll(io.LimitReader(f, maxProofBytes))
	if err = errors.Join(err, f.Close()); err != nil {
		return nil, fmt.Errorf("read the proof of possession: %w", err)
	}
	p := new(Proof)
	if err := configfile.JSON(text, p); err != nil {
		return nil, fmt.Errorf("%s is not a proof of possession: %w", path, err)
	}
	if p.Version != proofVersion {
		return nil, fmt.Errorf("%s is not a proof of possession of version %d: use the file that `espresso operator "+
			"init` or `espresso keys prove` of this release writes", path, proofVersion)
	}
	return p, nil
}

// ProvenKey returns a value for Config.BLS that registers the proof's key. It returns an error if the contract would
// reject the proof for this operator, so that a registration fails before it has deposited any stake.
func (o *Operator) ProvenKey(ctx context.Context, p *Proof) (BLS, error) {
	switch d := o.cfg.Deployment; {
	case p.ChainID != d.ChainID || p.AVS != d.EspressoAVS:
		return nil, fmt.Errorf("the proof of possession is for a different network (AVS %s on chain %d): use the "+
			"same deployment file on both machines", p.AVS, p.ChainID)
	case p.Operator != o.cfg.operator():
		return nil, fmt.Errorf("the proof of possession is for operator %s, not %s: use that account, or export a "+
			"new proof with `espresso keys prove`", p.Operator, o.cfg.operator())
	case len(p.PublicKey) != g1Bytes+g2Bytes:
		return nil, fmt.Errorf("invalid proof of possession: its public key has %d bytes", len(p.PublicKey))
	}
	key, err := bls.ParsePublicKey([g1Bytes]byte(p.PublicKey), [g2Bytes]byte(p.PublicKey[g1Bytes:]))
	if err != nil {
		return nil, fmt.Errorf("invalid proof of possession: %w", err)
	}
	digest, err := o.registrationDigest(ctx, key)
	if err != nil {
		return nil, err
	}
	if err := bls.Verify(key, digest, p.Signature); err != nil {
		return nil, fmt.Errorf("invalid proof of possession: %w; export it again with `espresso keys prove`", err)
	}
	return provenKey{key, p.Signature}, nil
}

// provenKey replays a proof of possession, which is the only signature that this package requests.
type provenKey struct {
	key       *bls.PublicKey
	signature types.Signature
}

func (k provenKey) Public() *bls.PublicKey          { return k.key }
func (k provenKey) Sign(types.Hash) types.Signature { return k.signature }
