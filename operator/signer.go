package operator

import (
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/remote"
)

// Signer holds the operator's BLS key and enforces slashing protection. It is a *vault.Vault for a local key, or a
// *remote.Client for a remote signer. The node does not close it.
type Signer interface {
	Public() *bls.PublicKey
	Record() []byte // The last persisted voting state, which is empty for a new key.
	Protection() vault.Protection
	Observing() bool // If true, votes, proposals and timeouts are rejected until Return is called.
	Persist(record []byte, about ...types.Statement) error
	Sign(types.Statement) (types.Signature, error)
	Return(highest types.Rank) error
}

// waitingSigner is a Signer whose calls wait while it is unreachable, until StopWaiting is called.
type waitingSigner interface{ StopWaiting() }

var _ waitingSigner = (*remote.Client)(nil)
