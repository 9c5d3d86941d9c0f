package simulation

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/crypto"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/bundles"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/builders"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

// The kinds of traffic.
const (
	simOrdinary  = "ordinary"
	simPaid      = "paid"
	simEncrypted = "encrypted"
	simFair      = "fair"
	simReserved  = "reserved"
	simBlobs     = "blobs"
)

var simNamespaces = map[string]types.NamespaceID{simOrdinary: 1, simPaid: 2, simEncrypted: 3, simFair: 4,
	simReserved: 5, simBlobs: 6}

func (s *sim) hasTraffic(kind string) bool { return slices.Contains(s.scenario.Traffic, kind) }

// startTraffic starts one user for each kind of traffic, who submits a transaction every few seconds.
func (s *sim) startTraffic() {
	for _, kind := range s.scenario.Traffic {
		send := func(tx *simTx) { _ = s.submitTo(pickOne(s.random, s.operators...), tx) }
		switch kind {
		case simOrdinary:
		case simPaid:
			send = s.startBuilder()
		case simEncrypted:
			send = s.encryptingUser(s.followProtected(kind, client.Protection{Encrypted: true}))
		case simFair:
			s.followProtected(kind, client.Protection{FairOrder: true})
		case simBlobs:
			s.followBlobs()
			send = s.submitBlob
		case simReserved:
			s.startReservedTraffic()
			continue
		default:
			s.t.Fatalf("unknown kind of traffic %q", kind)
		}
		s.spawn(func() {
			for ; !s.quiet; s.sleep(time.Duration(s.random.IntN(5000*len(s.scenario.Traffic))) * time.Millisecond) {
				send(s.newTx(kind, simNamespaces[kind], 16+s.random.IntN(2000)))
			}
		})
	}
}

func (s *sim) newTx(kind string, ns types.NamespaceID, size int) *simTx {
	tx := &simTx{kind: kind, Transaction: payload.Transaction{Namespace: ns, Data: make([]byte, size)}}
	var seed [32]byte
	binary.BigEndian.PutUint64(seed[:], s.random.Uint64())
	_, _ = rand.NewChaCha8(seed).Read(tx.Data)
	s.submitted[tx.Hash()] = tx
	return tx
}

// submitTo submits a transaction once. A node may reject it, but must deliver it otherwise.
func (s *sim) submitTo(o *simOperator, tx *simTx) error {
	if tx.entry, tx.process = o, o.serving(); tx.process == nil {
		return fmt.Errorf("node %d is not serving", o.index)
	}
	sent := tx.Transaction
	if tx.kind == simFair {
		sent.Data = fair.Submission(tx.Data)
	}
	if _, err := tx.process.view.Submit(s.t.Context(), sent); err != nil {
		s.counts["rejected transactions"]++
		return fmt.Errorf("node %d rejects a transaction: %w", o.index, err)
	}
	s.accept(tx)
	return nil
}

func (s *sim) submitLoad(e simEvent) {
	for i := range e.Rate * e.For {
		s.noteLoad(e)
		ns := types.NamespaceID(1000 + i%max(1, e.Namespaces))
		_ = s.submitTo(s.operators[e.Nodes[i%len(e.Nodes)]], s.newTx(simOrdinary, ns, e.Bytes))
		s.sleep(time.Second / time.Duration(e.Rate))
	}
}

// noteLoad records that a load or a flood is submitting a transaction.
func (s *sim) noteLoad(e simEvent) {
	s.loads[e.Bytes] = time.Now()
}

// largestRecentLoad returns the size of the largest transaction of a load or a flood that can still be pending, or 0.
func (s *sim) largestRecentLoad() (bytes int) {
	for size, last := range s.loads {
		if time.Since(last) < simDeliveryLimit {
			bytes = max(bytes, size)
		}
	}
	return bytes
}

func (s *sim) encryptingUser(nodes *client.Client, v *client.Verifier) func(*simTx) {
	encrypter := nodes.NewEncrypter(v, simNamespaces[simEncrypted], false)
	return func(plaintext *simTx) {
		tx := &simTx{kind: "ciphertext", plaintext: plaintext, Transaction: plaintext.Transaction}
		var err error
		s.withoutTurn(func() { tx.Data, err = encrypter.Encrypt(s.t.Context(), plaintext.Data) })
		if err == nil && !s.quiet { // The first epochs have no key.
			s.submitted[tx.Hash()] = tx
			_ = s.submitTo(pickOne(s.random, s.operators...), tx)
		}
	}
}

// startBuilder starts a block builder, and returns a function that pays it to include a transaction.
func (s *sim) startBuilder() func(*simTx) {
	address, contract := s.userAddress(simBuilderPort), operatortest.RichPayers{}.Contract()
	builder, _ := s.newBuilder("http://"+address, &s.simLedger)
	listener, err := s.users.Listen(address)
	s.must(err)
	go func() { s.must(builders.NewServer(builder, listener, zerolog.Nop()).Run(s.t.Context())) }()
	s.onBlock = func(b *simBlock) {
		builder.NoteDecided(&b.Words)
		s.must(builder.NoteTransactions(&b.Words, payload.Hashes(slices.Collect(b.transactions()))))
	}
	key, err := crypto.ToECDSA(append(make([]byte, 31), 1))
	s.must(err)
	payer, err := vouchers.OpenPayer(s.path("payer"), contract, vouchers.Key(key))
	s.must(err)
	user, err := bundles.New(bundles.Config{URL: "http://" + address, Payer: payer})
	s.must(err)
	return func(tx *simTx) {
		s.withoutTurn(func() {
			_, err = user.Submit(s.t.Context(), []payload.Transaction{tx.Transaction},
				bundles.Bid{GweiPerKiB: 400, Blocks: bundles.MaxBlocks})
		})
		if err == nil {
			s.accept(tx)
		}
	}
}
