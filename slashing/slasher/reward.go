package slasher

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"math"
	"math/big"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/gaslimit"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

const (
	// commitmentBlocks is the maximum number of L1 blocks for which a slash waits for the transaction that reserves the
	// reporter's reward. Losing the reward is preferable to delaying the slash.
	commitmentBlocks = 2
	// rewardEvery is the interval between checks of whether the reward for reporting an offense can be claimed or paid,
	// in L1 blocks.
	rewardEvery = 4
	// claimGas and claimGasAmsterdam are the cost of claiming and settling a reporter's reward before and after
	// Ethereum's Amsterdam fork, with a margin. They only decide whether a reward is worth claiming. The transactions
	// themselves are estimated.
	claimGas          = 450_000
	claimGasAmsterdam = 850_000
	// neverAgain stands for the L1 block of the next check if a reward has been paid or lost.
	neverAgain = math.MaxUint64
)

// ensureCommitment sends a salted hash of the evidence, which entitles this account to the reporter's reward, before
// the evidence becomes public. It returns true once the evidence may be revealed.
func (s *Slasher) ensureCommitment(ctx context.Context, c cases.Case, pot, signatures types.Hash) (bool, error) {
	if !s.set.Reward {
		return true, nil
	}
	salt, err := s.commitmentSalt(c)
	if err != nil {
		return false, err
	}
	commitment := calldata.Commitment(s.d.Domain.ChainID, s.d.Contracts.Slasher, pot, signatures, s.d.Poster.Address(),
		salt)
	job := jobID("commit", commitment)
	o, known := s.d.Poster.Outcome(job)
	if !known {
		order, err := s.contract.call.OrderOf(&bind.CallOpts{Context: ctx}, commitment)
		if err != nil {
			return false, fmt.Errorf("read the commitment: %w", err)
		}
		if order.Sign() > 0 {
			return true, nil // The commitment is on chain, but no longer in the transaction journal.
		}
		return false, s.postCall(ctx, job, s.d.Contracts.Slasher, "commit", commitment)
	}
	switch {
	case o.State == poster.Refused, o.State == poster.Reverted:
		s.d.Log.Warn().Stringer("case", c.ID).Str("reason", o.Reason).
			Msg("failed to reserve the reward; slashing anyway")
		return true, nil
	case o.State == poster.Mined, o.State.Final():
		return true, nil
	case o.State == poster.Sent:
		if err := s.mark(c.ID, cases.Mark{State: cases.Committed, Tx: types.Hash(o.Tx)}, nil); err != nil {
			return false, err
		}
	}
	head, err := s.l1Head(ctx)
	if err != nil {
		return false, err
	}
	if s.commitmentSince[c.ID] == 0 {
		s.commitmentSince[c.ID] = head
	}
	return head >= s.commitmentSince[c.ID]+commitmentBlocks, nil
}

// commitmentSalt returns the salt that hides an offense's evidence in the hash that reserves the reward. A new salt is
// written to disk before it is returned.
func (s *Slasher) commitmentSalt(c cases.Case) (types.Hash, error) {
	if !c.Salt.IsZero() {
		return c.Salt, nil
	}
	var salt types.Hash
	if _, err := rand.Read(salt[:]); err != nil {
		return salt, fmt.Errorf("read randomness: %w", err)
	}
	salt, err := s.d.Docket.Pledge(c.ID, salt)
	if errors.Is(err, cases.ErrWrite) {
		err = fmt.Errorf("%w: %w", ErrDisk, err)
	}
	return salt, err
}

func (s *Slasher) l1Head(ctx context.Context) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, s.set.Timeout)
	defer cancel()
	h, err := s.d.L1.HeaderByNumber(ctx, nil)
	if err != nil {
		return 0, fmt.Errorf("read L1 head: %w", err)
	}
	return h.Number.Uint64(), nil
}

func jobID(what string, of types.Hash) common.Hash {
	return common.Hash(types.Keccak([]byte("espresso/slasher/"+what+"/v1"), of[:]))
}

// postCall submits a call to a slasher contract to the transaction manager.
func (s *Slasher) postCall(ctx context.Context, job common.Hash, to common.Address, method string, args ...any) error {
	contract, err := bindings.EquivocationSlasherMetaData.GetAbi()
	if err != nil {
		return fmt.Errorf("read the slasher contract's ABI: %w", err)
	}
	data, err := contract.Pack(method, args...)
	if err != nil {
		return fmt.Errorf("encode %s: %w", method, err)
	}
	return s.d.Poster.Submit(ctx, poster.Job{ID: job, To: to, Data: data})
}

// rewardKey identifies the reward for one case in one slasher contract.
type rewardKey struct {
	contract common.Address
	id       types.Hash
}

// claimRewards claims every reward that this slasher reserved by committing to the evidence, even if another account
// executed the slash. It settles each reward once the period in which reporters can claim it has ended.
func (s *Slasher) claimRewards(ctx context.Context) error {
	if !s.set.Reward || !s.set.Broadcast {
		return nil
	}
	var errs []error
	head := uint64(0)
	for _, c := range s.d.Docket.Cases() {
		for _, contract := range s.d.Contracts.slashers() {
			key := rewardKey{contract, c.ID}
			if c.Salt.IsZero() || s.rewardCheckAt[key] == neverAgain {
				continue
			}
			if head == 0 {
				var err error
				if head, err = s.l1Head(ctx); err != nil {
					return err
				}
			}
			if head < s.rewardCheckAt[key] {
				continue
			}
			s.rewardCheckAt[key] = head + rewardEvery
			if err := s.claimReward(ctx, contract, c, head); err != nil {
				errs = append(errs, fmt.Errorf("reward of case %s: %w", c.ID.Short(), err))
			}
		}
	}
	return errors.Join(errs...)
}

func (s *Slasher) claimReward(ctx context.Context, contract common.Address, c cases.Case, head uint64) error {
	ctx, cancel := context.WithTimeout(ctx, s.set.Timeout)
	defer cancel()
	claim, err := s.claimOf(ctx, contract, c)
	if err != nil {
		return err
	}
	call, err := bindings.NewEquivocationSlasherCaller(contract, s.d.L1)
	if err != nil {
		return fmt.Errorf("bind slasher: %w", err)
	}
	at, key := &bind.CallOpts{Context: ctx}, rewardKey{contract, c.ID}
	pot, err := call.Pots(at, claim.pot)
	if err != nil {
		return fmt.Errorf("read the pot: %w", err)
	}
	blocks, err := call.CLAIMBLOCKS(at)
	if err != nil {
		return fmt.Errorf("read the claim period: %w", err)
	}
	order, err := call.OrderOf(at, claim.commitment)
	if err != nil {
		return fmt.Errorf("read the commitment: %w", err)
	}
	closes := pot.SlashedAt + blocks.Uint64()
	me, open := s.d.Poster.Address(), head <= closes
	switch {
	case pot.SlashedAt == 0 && !c.State.Ended():
		return nil // Keep checking, because the time to claim the reward may end before the slashing is final.
	case pot.SlashedAt == 0 || order.Sign() == 0 || new(big.Int).Rsh(order, 64).Uint64() >= pot.SlashedAt:
		s.rewardCheckAt[key] = neverAgain // Nothing was slashed, or the reward was reserved too late.
		return nil
	case open && pot.Reporter == me:
		s.rewardCheckAt[key] = closes + 1
		return nil
	case open && s.isNotWorthClaim(ctx, pot.Reward):
		return nil
	case open && (pot.Order.Sign() == 0 || order.Cmp(pot.Order) < 0):
		return s.d.Poster.Submit(ctx, poster.Job{ID: jobID("claim", claim.commitment), To: contract, Data: claim.data})
	case pot.Reporter != me || pot.Reward.Sign() == 0:
		s.rewardCheckAt[key] = neverAgain // Another reporter committed earlier, or the reward is already paid.
		return nil
	default:
		job := jobID("settle", types.Keccak(claim.pot[:], pot.Reward.Bytes(), contract[:]))
		return s.postCall(ctx, job, contract, "settle", claim.pot)
	}
}

// isNotWorthClaim reports whether claiming a reward would cost more than the reward. It returns false if the gas price
// is unknown.
func (s *Slasher) isNotWorthClaim(ctx context.Context, reward *big.Int) bool {
	h, err := s.d.L1.HeaderByNumber(ctx, nil)
	if err != nil || h.BaseFee == nil {
		return false
	}
	gas := big.NewInt(claimGas)
	if gaslimit.IsAmsterdam(h) {
		gas.SetInt64(claimGasAmsterdam)
	}
	return reward.Cmp(gas.Mul(gas, h.BaseFee)) < 0
}

// rewardClaim holds what is needed to claim one reward: the ID under which the contract accumulates it, the reporter's
// commitment and the calldata.
type rewardClaim struct {
	pot, commitment types.Hash
	data            []byte
}

func (s *Slasher) claimOf(ctx context.Context, contract common.Address, c cases.Case) (*rewardClaim, error) {
	me := s.d.Poster.Address()
	commitment := func(pot, signatures types.Hash) types.Hash {
		return calldata.Commitment(s.d.Domain.ChainID, contract, pot, signatures, me, c.Salt)
	}
	if evidence.IsJoint(c.Evidence) {
		j, err := evidence.DecodeJoint(c.Evidence)
		if err != nil {
			return nil, err
		}
		trial, err := s.openJoint(ctx, j)
		if err != nil {
			return nil, err
		}
		data, err := trial.abi.Pack("claimCase", trial.executedCase(), me, c.Salt)
		return &rewardClaim{j.Pot(), commitment(j.Pot(), signaturesOf(&j.A, &j.B)), data}, err
	}
	e, err := evidence.Decode(c.Evidence)
	if err != nil {
		return nil, err
	}
	table, err := s.tables.ofCase(ctx, s.d.Domain, e, c.Operator)
	if err != nil {
		return nil, err
	}
	data, err := callOf(s.d.Domain, table, e, "claim", []any{me, [32]byte(c.Salt)})
	return &rewardClaim{c.ID, commitment(c.ID, signaturesOf(&e.A, &e.B)), data}, err
}
