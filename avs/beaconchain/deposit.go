package beaconchain

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math/big"

	bls "github.com/consensys/gnark-crypto/ecc/bls12-381"
)

// Deposit is a validator deposit, signed with the validator's key.
type Deposit struct {
	Pubkey      Pubkey
	Credentials Root
	Gwei        uint64
	Signature   [96]byte
}

var (
	depositMessage = container(b48, b32, u64)
	depositData    = container(b48, b32, u64, b96)
	// ciphersuite is the BLS domain separation tag of Ethereum's consensus layer.
	ciphersuite = []byte("BLS_SIG_BLS12381G2_XMD:SHA-256_SSWU_RO_POP_")
)

func (d *Deposit) message() []byte {
	out := append(append([]byte{}, d.Pubkey[:]...), d.Credentials[:]...)
	return binary.LittleEndian.AppendUint64(out, d.Gwei)
}

// Root returns the deposit_data_root, which the deposit contract verifies.
func (d *Deposit) Root() Root {
	r, _ := depositData.root(append(d.message(), d.Signature[:]...)) // This cannot fail, because the lengths are fixed.
	return r
}

// MessageRoot returns the deposit_message_root, which deposit tools also write.
func (d *Deposit) MessageRoot() Root {
	r, _ := depositMessage.root(d.message())
	return r
}

// signed returns the curve point that the signature covers. Deposits are always signed for the chain's genesis fork
// version, so that they stay valid across forks.
func (d *Deposit) signed(genesisFork [4]byte) (bls.G2Affine, error) {
	var version, domain Root
	copy(version[:], genesisFork[:])
	chain := hashPair(version, Root{})
	domain[0] = 3 // DOMAIN_DEPOSIT
	copy(domain[4:], chain[:28])
	root := hashPair(d.MessageRoot(), domain)
	return bls.HashToG2(root[:], ciphersuite)
}

// SignDeposit creates a deposit with a validator's secret key. It is for development chains. Use a deposit tool for
// real keys.
func SignDeposit(secret *big.Int, credentials Root, gwei uint64, genesisFork [4]byte) (*Deposit, error) {
	_, _, g1, _ := bls.Generators()
	d := &Deposit{Pubkey: new(bls.G1Affine).ScalarMultiplication(&g1, secret).Bytes(), Credentials: credentials,
		Gwei: gwei}
	point, err := d.signed(genesisFork)
	if err != nil {
		return nil, fmt.Errorf("sign the deposit: %w", err)
	}
	d.Signature = new(bls.G2Affine).ScalarMultiplication(&point, secret).Bytes()
	return d, nil
}

// Verify returns an error if the deposit's signature is invalid. The beacon chain would keep the ETH of such a deposit
// without creating a validator.
func (d *Deposit) Verify(genesisFork [4]byte) error {
	var key bls.G1Affine
	var signature bls.G2Affine
	if _, err := key.SetBytes(d.Pubkey[:]); err != nil || key.IsInfinity() {
		return errors.New("the public key is not a valid BLS key")
	}
	if _, err := signature.SetBytes(d.Signature[:]); err != nil {
		return errors.New("the signature is not a valid BLS signature")
	}
	point, err := d.signed(genesisFork)
	if err != nil {
		return fmt.Errorf("check the deposit's signature: %w", err)
	}
	_, _, g1, _ := bls.Generators()
	g1.Neg(&g1)
	ok, err := bls.PairingCheck([]bls.G1Affine{key, g1}, []bls.G2Affine{point, signature})
	if err != nil || !ok {
		return errors.New("the signature does not match the deposit's key, credentials, amount and fork version")
	}
	return nil
}
