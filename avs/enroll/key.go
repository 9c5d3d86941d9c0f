package enroll

import (
	"context"
	"fmt"
	"math/big"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/core/bls"
	core "github.com/espresso-avs/espresso/core/types"
)

var (
	domainType = crypto.Keccak256(
		[]byte("EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)"))
	keyType = crypto.Keccak256(
		[]byte("BN254KeyRegistration(address operator,address avs,uint32 operatorSetId,bytes keyData)"))
	domainName = crypto.Keccak256([]byte("EigenLayer"))
)

// keyData encodes a BN254 key for KeyRegistrar, as the G1 point followed by the G2 point with imaginary parts first.
func keyData(key *bls.PublicKey) []byte {
	g1, g2 := key.G1(), key.G2()
	return slices.Concat(g1[:], g2[:])
}

// registrarHash returns KeyRegistrar's identifier of a key, which is the hash of its G1 point.
func registrarHash(key *bls.PublicKey) core.Hash {
	g1 := key.G1()
	return core.Keccak(g1[:])
}

// possessionDigest returns the digest that a key signs to register (KeyRegistrar.getBN254KeyRegistrationMessageHash).
// It is computed locally, because a malicious RPC could return the digest of a consensus message, and signing that
// could get the operator slashed.
func possessionDigest(chainID uint64, registrar common.Address, major string, operator, avs common.Address,
	key *bls.PublicKey) core.Hash {
	word := func(a common.Address) []byte { return common.LeftPadBytes(a[:], 32) }
	domain := crypto.Keccak256(domainType, domainName, crypto.Keccak256([]byte(major)),
		common.BigToHash(new(big.Int).SetUint64(chainID)).Bytes(), word(registrar))
	// The 32 zero bytes are the ID of operator set 0.
	message := crypto.Keccak256(keyType, word(operator), word(avs), make([]byte, 32), crypto.Keccak256(keyData(key)))
	return core.Keccak([]byte{0x19, 0x01}, domain, message)
}

// registrationDigest returns the digest of a proof of possession, after checking that the contract computes the same
// digest.
func (o *Operator) registrationDigest(ctx context.Context, key *bls.PublicKey) (core.Hash, error) {
	d := o.cfg.Deployment
	registrar, err := KeyRegistrar.NewKeyRegistrarCaller(d.KeyRegistrar, o.chain)
	if err != nil {
		return core.Hash{}, err
	}
	opts := &bind.CallOpts{Context: ctx}
	version, err := registrar.Version(opts)
	if err != nil || version == "" {
		return core.Hash{}, fmt.Errorf("read KeyRegistrar.version: %w", err)
	}
	digest := possessionDigest(d.ChainID, d.KeyRegistrar, version[:1], o.cfg.operator(), d.EspressoAVS, key)
	onChain, err := registrar.GetBN254KeyRegistrationMessageHash(opts, o.cfg.operator(),
		KeyRegistrar.OperatorSet(o.setOf(0)), keyData(key))
	if err != nil {
		return core.Hash{}, fmt.Errorf("read KeyRegistrar.getBN254KeyRegistrationMessageHash: %w", err)
	}
	if core.Hash(onChain) != digest {
		return core.Hash{},
			fmt.Errorf("the proof of possession was not signed, because the chain expects the digest %x, but it "+
				"should be %s: check that the deployment file is for this chain and that the RPC is trustworthy",
				onChain, digest)
	}
	return digest, nil
}

// signPossession signs the proof of possession with the configured key.
func (o *Operator) signPossession(ctx context.Context) (core.Signature, error) {
	key := o.cfg.BLS.Public()
	digest, err := o.registrationDigest(ctx, key)
	if err != nil {
		return core.Signature{}, err
	}
	signature := o.cfg.BLS.Sign(digest)
	if err := bls.Verify(key, digest, signature); err != nil {
		return core.Signature{}, fmt.Errorf("the BLS signer's own signature does not verify under its public key: %w",
			err)
	}
	return signature, nil
}
