package operatortest

import (
	"context"

	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/types"
)

// BuilderAccount is a builder account with unlimited funds.
type BuilderAccount struct{}

// Address returns the account's address.
func (BuilderAccount) Address() types.Address {
	key, err := crypto.ToECDSA(append(make([]byte, 31), 5))
	if err != nil {
		return types.Address{}
	}
	return types.Address(crypto.PubkeyToAddress(key.PublicKey))
}

// Sign signs with the account's key.
func (BuilderAccount) Sign(digest types.Hash) (s types.AccountSignature, err error) {
	key, err := crypto.ToECDSA(append(make([]byte, 31), 5))
	if err != nil {
		return s, err
	}
	raw, err := crypto.Sign(digest[:], key)
	copy(s[:], raw)
	s[64] += 27
	return s, err
}

// Available returns the same funds for every builder.
func (BuilderAccount) Available(context.Context, types.Address) (uint64, error) { return 1e9, nil }

// Settled reports that no bid is settled.
func (BuilderAccount) Settled(context.Context, types.Hash) (bool, error) { return false, nil }

// RichPayers is a Vouchers contract in which every account has a large deposit.
type RichPayers struct{}

// Contract identifies the contract.
func (RichPayers) Contract() vouchers.Contract {
	return vouchers.Contract{ChainID: 31337, Address: types.Address{0xf0}}
}

// Deposit returns the same deposit for every account.
func (RichPayers) Deposit(context.Context, types.Address, types.Address) (vouchers.Deposit, error) {
	return vouchers.Deposit{BalanceGwei: 1e9}, nil
}
