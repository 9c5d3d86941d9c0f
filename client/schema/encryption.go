package schema

import "github.com/espresso-avs/espresso/core/types"

// Dealing is the result of the key generation for an epoch. It contains the public key for encrypted transactions. If
// the epoch has no dealing, Height is 0 and Bytes is empty.
type Dealing struct {
	Epoch types.Epoch `json:"epoch"`
	// Height is that of the block in the previous epoch whose coin_seed is the keccak256 hash of Bytes.
	Height uint64 `json:"height"`
	Bytes  []byte `json:"dealing"`
	// Reason explains why the epoch has no dealing, if hubs are the cause.
	Reason string `json:"reason,omitempty"`
}

// Decryption is the state of a final transaction that may be encrypted.
type Decryption struct {
	State  string `json:"state"`
	Reason string `json:"reason"` // why it was dropped, or empty
	// KeyHeight is the height of the block that contains the key. DelayMs is the difference between the timestamps of
	// that block and the transaction's block. Both are null if there is no key.
	KeyHeight *uint64 `json:"key_height"`
	DelayMs   *uint64 `json:"delay_millis"`
	Plaintext []byte  `json:"plaintext"` // empty unless it was decrypted
}

// The values of Decryption.State.
const (
	DecryptionPlain   = "plain"     // The transaction is not a ciphertext.
	DecryptionWaiting = "encrypted" // Its key has not been ordered yet.
	DecryptionDone    = "decrypted"
	DecryptionDropped = "dropped"
	DecryptionUnknown = "unknown" // The node stopped searching for the key, to limit its work.
)
