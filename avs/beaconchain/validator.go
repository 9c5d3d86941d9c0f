package beaconchain

import (
	"encoding/binary"
)

// Never is FAR_FUTURE_EPOCH, the epoch of an event that is not scheduled.
const Never = 1<<64 - 1

// Pubkey is a validator's public key, compressed.
type Pubkey = [48]byte

// Validator is an entry of the beacon chain's registry. Balances are in gwei.
type Validator struct {
	Pubkey           Pubkey
	Credentials      Root
	EffectiveBalance uint64
	Slashed          bool
	// Eligible, Active, Exit and Withdrawable are the epochs in which the validator reaches each stage.
	Eligible     uint64
	Active       uint64
	Exit         uint64
	Withdrawable uint64
}

const validatorSize = 121

func (v *Validator) encode(out []byte) []byte {
	out = append(append(out, v.Pubkey[:]...), v.Credentials[:]...)
	out = binary.LittleEndian.AppendUint64(out, v.EffectiveBalance)
	if v.Slashed {
		out = append(out, 1)
	} else {
		out = append(out, 0)
	}
	for _, epoch := range []uint64{v.Eligible, v.Active, v.Exit, v.Withdrawable} {
		out = binary.LittleEndian.AppendUint64(out, epoch)
	}
	return out
}

func decodeValidator(raw []byte) Validator {
	number := func(at int) uint64 { return binary.LittleEndian.Uint64(raw[at:]) }
	return Validator{Pubkey: Pubkey(raw), Credentials: Root(raw[48:]), EffectiveBalance: number(80),
		Slashed: raw[88] != 0, Eligible: number(89), Active: number(97), Exit: number(105), Withdrawable: number(113)}
}

// fields returns the validator's eight Merkle leaves, which EigenPods take as arguments.
func (v *Validator) fields() [8]Root {
	out := [8]Root{PubkeyHash(v.Pubkey), v.Credentials, uintRoot(v.EffectiveBalance), {}, uintRoot(v.Eligible),
		uintRoot(v.Active), uintRoot(v.Exit), uintRoot(v.Withdrawable)}
	if v.Slashed {
		out[3][0] = 1
	}
	return out
}

// validatorRoot hashes an encoded validator. It does not allocate, because a state has millions of validators.
func validatorRoot(raw []byte) (Root, error) {
	v := decodeValidator(raw)
	f := v.fields()
	return hashPair(hashPair(hashPair(f[0], f[1]), hashPair(f[2], f[3])),
		hashPair(hashPair(f[4], f[5]), hashPair(f[6], f[7]))), nil
}

// PubkeyHash returns the hash by which EigenPods identify a validator.
func PubkeyHash(key Pubkey) Root {
	var second Root
	copy(second[:], key[32:])
	return hashPair(Root(key[:32]), second)
}

// Credentials returns withdrawal credentials for an address. With kind 1, any balance above 32 ETH is paid out. With
// kind 2, it compounds.
func Credentials(kind byte, address [20]byte) (c Root) {
	c[0] = kind
	copy(c[12:], address[:])
	return c
}

// WithdrawsTo reports whether credentials of either kind point at an address.
func WithdrawsTo(credentials Root, address [20]byte) bool {
	return credentials == Credentials(1, address) || credentials == Credentials(2, address)
}
