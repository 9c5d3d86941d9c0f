package decryption

import (
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/places"
)

// New ciphertexts are rejected while the work for their namespace is maxNamespaceBacklog blocks behind the chain, or
// the work for any namespace is maxBacklog blocks behind. Their keys might otherwise miss the window.
const (
	maxNamespaceBacklog = 64
	maxBacklog          = encrypted.ShareWindow / 2
)

// maxJobsAhead limits the jobs that a free ciphertext may wait for, unless its namespace has none. That also limits the
// wait of a reserved one. It cannot go first, because only its seller knows that it is reserved, and because readers
// need the earlier keys of its namespace anyway.
const maxJobsAhead = 64

// ErrBacklog means that this node is too far behind with decryption to accept another ciphertext.
var ErrBacklog = errors.New("the node is behind with decrypting transactions")

// ErrHubs means that the network has hubs, or is about to, and therefore has no encryption key.
var ErrHubs = errors.New("a network with hubs does not support encrypted transactions; submit the plaintext instead")

// Cost returns the bytes of a reservation that a transaction uses in addition to its size. A ciphertext may need a key
// transaction of its own, and its key shares count as much again. The result does not include the padded
// copy of that transaction in types.ProtocolPadded.
func Cost(tx []byte) int {
	if !encrypted.IsCiphertext(tx) {
		return 0
	}
	return 2 * encrypted.MinKeysBytes
}

// Admit is like Check, but also returns ErrBacklog or a *mempool.Refusal if a limit on free ciphertexts is reached.
func (s *Service) Admit(ns types.NamespaceID, tx []byte, fair bool) error {
	if err := s.Check(ns, tx, fair); err != nil || !encrypted.IsCiphertext(tx) {
		return err
	}
	com, ok := s.nextCommittee()
	if own, overall := s.backlog(ns); !ok || own > maxNamespaceBacklog || overall > maxBacklog ||
		s.queue.ahead(ns) >= maxJobsAhead {
		return ErrBacklog
	}
	if fair { // Fair ordering has its own limit on new namespaces.
		return nil
	}
	// Each namespace gets its own key transactions, and its own turn in every operator's queue.
	// TestWideAreaCiphertextFloodDoesNotDelayKeys fails without this limit.
	_, err := s.places.Admit(ns, s.cfg.Now(), places.SigningRate(com.N()))
	return err
}

// nextCommittee returns the committee of the next block, or that of the last block if the next epoch is not open yet.
func (s *Service) nextCommittee() (*committee.Committee, bool) {
	tip := s.cfg.Chain.Tip()
	if com, ok := s.cfg.Committee(s.cfg.Params.EpochOf(tip + 1)); ok {
		return com, true
	}
	return s.cfg.Committee(s.cfg.Params.EpochOf(tip))
}

// Check returns an error if a submitted ciphertext would probably not be decrypted. It accepts any other transaction.
// fair states whether the ciphertext will go through fair ordering.
func (s *Service) Check(ns types.NamespaceID, tx []byte, fair bool) error {
	if !encrypted.IsCiphertext(tx) {
		return nil
	}
	com, ok := s.nextCommittee()
	if ok && com.Hubs() != nil || s.cfg.HubsDue != nil && s.cfg.HubsDue() {
		return ErrHubs
	}
	if !ok {
		return ErrBacklog
	}
	if com.Protocol() < FirstProtocol {
		return fmt.Errorf("encrypted transactions need protocol version %d, but the network runs version %d",
			FirstProtocol, com.Protocol())
	}
	scope := encrypted.Scope{Separator: s.cfg.Separator, Namespace: ns, Fair: fair}
	_, err := encrypted.Identify(scope, com.Epoch(), tx)
	if errors.Is(err, encrypted.ErrEpoch) { // The sender may have seen a later block than this node.
		_, err = encrypted.Identify(scope, com.Epoch()+1, tx)
	} else if err == nil && dealingOf(com) == nil {
		err = fmt.Errorf("epoch %d has no encryption key", com.Epoch())
	}
	return err
}

// backlog returns how many blocks the work for a namespace, and the work overall, is behind the chain.
func (s *Service) backlog(ns types.NamespaceID) (own, overall types.Height) {
	tip := s.cfg.Chain.Tip()
	own, overall = s.queue.backlog(ns, tip)
	s.mu.Lock()
	defer s.mu.Unlock()
	return own, max(overall, tip-min(tip, s.scanned))
}
