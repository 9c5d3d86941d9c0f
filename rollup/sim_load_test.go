package rollup

import (
	"crypto/ecdsa"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// simAccount is a user with the same key on every rollup.
type simAccount struct {
	key     *ecdsa.PrivateKey
	address common.Address
	nonces  map[uint64]uint64 // the next nonce, by chain id
}

func (s *simulation) newAccount(secret byte) *simAccount {
	key, err := crypto.ToECDSA(common.LeftPadBytes([]byte{secret}, 32))
	ok(s.t, err)
	return &simAccount{key: key, address: crypto.PubkeyToAddress(key.PublicKey), nonces: map[uint64]uint64{}}
}

// sign returns the account's next transaction: a transfer, a withdrawal to Ethereum, or a transfer to a partner.
func (s *simulation) sign(from *simAccount, g *Genesis) []byte {
	id := g.Ethereum.Config.ChainID
	tx := &gethtypes.DynamicFeeTx{ChainID: id, Nonce: from.nonces[g.chainID()], GasTipCap: common.Big1,
		GasFeeCap: big.NewInt(1e12), Gas: params.TxGas, To: &common.Address{0xee}, Value: big.NewInt(1e16)}
	from.nonces[g.chainID()]++
	if s.chance(2) {
		destination := uint64(simL1Chain)
		if len(g.Partners) > 0 && s.chance(2) {
			destination = g.Partners[0].chainID()
		}
		abi, err := bindings.OutboxMetaData.GetAbi()
		ok(s.t, err)
		tx.Data, err = abi.Pack("send", new(big.Int).SetUint64(destination), common.Address{0xef})
		ok(s.t, err)
		tx.To, tx.Gas = &OutboxAddress, 100_000
	}
	raw, err := gethtypes.MustSignNewTx(from.key, gethtypes.LatestSignerForChainID(id), tx).MarshalBinary()
	ok(s.t, err)
	return raw
}

// useInbox adds a deposit, a forced transaction that spends deposits, or both.
func (s *simulation) useInbox() {
	g := s.anyRollup()
	if !s.chance(3) || len(s.l1.entries[g.Terms.Contract]) == 0 {
		s.l1.addEntry(g.Terms.Contract, registry.Entry{To: s.depositor.address, AmountGwei: 1e9})
	}
	if s.chance(2) {
		s.l1.addEntry(g.Terms.Contract, registry.Entry{Transaction: s.sign(s.depositor, g)})
	}
}

// submit adds to the transactions that wait for a sequencer block. They include junk, duplicates and swapped nonces.
func (s *simulation) submit() {
	g := s.anyRollup()
	add := func(data []byte) {
		if g.Terms.Version >= derive.Version3 && !s.chance(4) {
			data = s.label(data)
		}
		if g.Terms.Blobs && s.chance(2) {
			data = s.disperse(g, data, minBlobBytes).Encode(1)
		}
		s.mempool = append(s.mempool, payload.Transaction{Namespace: g.Terms.Namespace, Data: data})
	}
	if g.Terms.Blobs {
		s.submitRivalBlobs(g)
	}
	first := s.sign(s.user, g)
	if g.Terms.Version >= derive.Version3 && s.chance(3) { // a forgery that is labeled with the user's position
		forger := s.newAccount(9)
		forger.nonces[g.chainID()] = s.user.nonces[g.chainID()] - 1
		add(s.sign(forger, g))
	}
	switch s.random.IntN(6) {
	case 0:
		add(first[:len(first)-1])
	case 1:
		add(first)
	case 2:
		add(s.sign(s.user, g))
	}
	add(first)
}

// label returns the batch in which a node would submit a transaction of the user.
func (s *simulation) label(raw []byte) []byte {
	node := submitter{labeled: true}
	data, err := node.encode([]pendingTx{{from: s.user.address, raw: raw}}, time.Unix(0, s.random.Int64N(2)))
	ok(s.t, err)
	return data
}
