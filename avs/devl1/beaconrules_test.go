package devl1_test

import (
	"encoding/binary"
	"math/big"
	"slices"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/IETHPOSDeposit"
	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/devl1"
)

// staker sends validator deposits, withdrawal requests and consolidation requests, without first checking that the
// beacon chain will accept them. It uses account 0, which is also the withdrawal address.
type staker struct {
	*testing.T
	l1 *devl1.L1
}

func (s staker) check(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s staker) send(to common.Address, gwei uint64, data []byte) {
	s.Helper()
	opts, err := s.l1.Signer(0)
	s.check(err)
	opts.Value = new(big.Int).Mul(new(big.Int).SetUint64(gwei), big.NewInt(1e9))
	client := s.l1.Client()
	_, err = bind.NewBoundContract(to, abi.ABI{}, client, client, client).RawTransact(opts, data)
	s.check(err)
	s.check(s.l1.Mine(1))
}

func (s staker) deposit(secret int64, kind byte, gwei uint64) beaconchain.Pubkey {
	s.Helper()
	d, err := beaconchain.SignDeposit(big.NewInt(secret), beaconchain.Credentials(kind, s.l1.Account(0).Address), gwei,
		devl1.GenesisFork)
	s.check(err)
	contract, err := IETHPOSDeposit.IETHPOSDepositMetaData.GetAbi()
	s.check(err)
	data, err := contract.Pack("deposit", d.Pubkey[:], d.Credentials[:], d.Signature[:], d.Root())
	s.check(err)
	s.send(devl1.DepositContract, gwei, data)
	return d.Pubkey
}

func (s staker) withdraw(key beaconchain.Pubkey, gwei uint64) {
	s.Helper()
	s.send(params.WithdrawalQueueAddress, 1, binary.BigEndian.AppendUint64(key[:], gwei))
}

func (s staker) consolidate(source, target beaconchain.Pubkey) {
	s.Helper()
	s.send(params.ConsolidationQueueAddress, 1, slices.Concat(source[:], target[:]))
}

func (s staker) snapshot(keys ...beaconchain.Pubkey) *beaconchain.Snapshot {
	s.Helper()
	node, err := beaconchain.NewNode(s.l1.Beacon(), nil)
	s.check(err)
	slot, err := s.l1.Client().BlockNumber(s.Context())
	s.check(err)
	snapshot, err := node.Snapshot(s.Context(), slot, keys...)
	s.check(err)
	return snapshot
}

func (s staker) want(key beaconchain.Pubkey, status string, gwei uint64) {
	s.Helper()
	if v := s.snapshot(key).Validator(key); v == nil || v.Status != status || v.Balance != gwei {
		s.Fatalf("got %+v, want %s with %d gwei", v, status, gwei)
	}
}

func TestBeaconChainQueuesDepositsAndActivatesAt32ETH(t *testing.T) {
	s := staker{t, start(t, manual())}
	s.l1.DelayDeposits(3)
	key := s.deposit(1, 1, 1e9)
	if now := s.snapshot(key); len(now.Deposits) != 1 || len(now.Validators) != 0 {
		t.Fatalf("the deposit is not queued: %+v", now)
	}
	s.check(s.l1.Mine(3))
	s.want(key, "pending_initialized", 1e9)
	s.l1.DelayDeposits(0)
	s.deposit(1, 2, 32e9) // the credentials of a later deposit are ignored
	s.want(key, "active_ongoing", 33e9)
	s.check(s.l1.Mine(32))
	s.want(key, "active_ongoing", 32e9)
}

func TestBeaconChainIgnoresInvalidRequests(t *testing.T) {
	s := staker{t, start(t, manual())}
	plain, compounding := s.deposit(1, 1, 32e9), s.deposit(2, 2, 40e9)
	s.withdraw(plain, 0) // The exit is ignored, because the validator has not been active for long enough.
	s.consolidate(plain, compounding)
	s.want(plain, "active_ongoing", 32e9)
	s.check(s.l1.Mine(64))

	s.l1.RewardValidator(plain, 1e9)
	s.withdraw(plain, 1)              // A partial withdrawal is ignored without compounding (0x02) credentials.
	s.withdraw(plain, 1)              // It is ignored even if the validator has more than 32 ETH.
	s.consolidate(compounding, plain) // The target of a consolidation also needs compounding credentials.
	s.withdraw(compounding, 100e9)    // Only the balance above 32 ETH is queued for withdrawal.
	s.withdraw(compounding, 0)        // The exit is ignored, because a partial withdrawal is pending.
	if now := s.snapshot(); len(now.Withdrawals) != 1 || now.Withdrawals[0].Gwei != 8e9 || len(now.Consolidations) > 0 {
		t.Fatalf("queues: %+v", now)
	}
	s.want(compounding, "active_ongoing", 40e9)
	s.check(s.l1.Mine(64))
	s.want(compounding, "active_ongoing", 32e9)

	s.withdraw(compounding, 0)
	s.want(compounding, "active_exiting", 32e9)
	s.check(s.l1.Mine(65))
	s.want(compounding, "withdrawal_done", 0)
}
