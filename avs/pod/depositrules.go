package pod

import (
	"github.com/espresso-avs/espresso/avs/beaconchain"
)

// balanceTolerance is how far rewards and penalties may have moved a validator's balance, in gwei, for it to still
// count as the result of one deposit. It is also how far a top-up may exceed the maximum effective balance, because no
// deposit can be smaller.
const balanceTolerance = beaconchain.MinDeposit

// CheckDeposit returns an error if the first deposit of a validator would lose ETH, would not activate the validator,
// or would not withdraw to the pod. fork is the chain's genesis fork version. It does not check the signature, which
// beaconchain.ParseDeposits does.
func (p *Pod) CheckDeposit(e *beaconchain.DepositEntry, fork [4]byte) error {
	if err := p.checkDestination(e, fork); err != nil {
		return err
	}
	name, amount := short(e.Pubkey), ether(e.Gwei)
	switch {
	case e.Gwei < beaconchain.MinActivationBalance:
		return refused("deposit %s is for %s ETH, and no validator begins below 32 ETH. To add ETH to an existing "+
			"validator, use --top-up", name, amount)
	case e.Credentials[0] == 1 && e.Gwei > beaconchain.MinActivationBalance:
		return refused("deposit %s is for %s ETH, but only 32 ETH of a validator count if it has 0x01 credentials",
			name, amount)
	case e.Gwei > beaconchain.MaxCompoundingGwei:
		return refused("deposit %s is for %s ETH, but at most 2,048 ETH count for one validator", name, amount)
	}
	return nil
}

// checkDestination returns an error if a deposit is for a different network or a different withdrawal address.
func (p *Pod) checkDestination(e *beaconchain.DepositEntry, fork [4]byte) error {
	switch {
	case e.Fork != fork:
		return refused("deposit %s is signed for fork version %x (%s), but this chain has %x, so its ETH would be "+
			"lost. Generate it again for this network", short(e.Pubkey), e.Fork, e.Network, fork)
	case !beaconchain.WithdrawsTo(e.Credentials, p.Address):
		return refused("deposit %s withdraws to %x, not to your EigenPod. Generate it again with %s as the "+
			"withdrawal address", short(e.Pubkey), e.Credentials, p.Address)
	}
	return nil
}

// funding is what the beacon chain has for a validator key, in the registry and in the deposit queue.
type funding struct {
	beaconchain.Validator
	balance  uint64 // gwei in the registry
	queued   uint64 // gwei in the queue
	hasEntry bool   // the beacon chain's deposit queue has exactly the deposit that is being checked
}

func (f *funding) total() uint64 { return f.balance + f.queued }

// funding returns what the beacon chain has for the key of a deposit, or nil if it has nothing. Only the first deposit
// with a valid signature creates the validator and sets its credentials. Later ones count regardless of their own.
func (v *beaconView) funding(e *beaconchain.DepositEntry, fork [4]byte) (f *funding) {
	if listed := v.Validator(e.Pubkey); listed != nil {
		f = &funding{Validator: listed.Validator, balance: listed.Balance}
	}
	for i := range v.Deposits {
		d := &v.Deposits[i]
		if d.Pubkey != e.Pubkey || f == nil && d.Verify(fork) != nil {
			continue
		}
		if f == nil {
			f = &funding{Validator: beaconchain.Validator{
				Pubkey:      d.Pubkey,
				Credentials: d.Credentials,
				Active:      beaconchain.Never,
				Exit:        beaconchain.Never,
			}}
			f.EffectiveBalance = min(d.Gwei/1e9*1e9, f.MaxEffective())
		}
		f.queued += d.Gwei
		f.hasEntry = f.hasEntry || *d == e.Deposit
	}
	return f
}

// decideDeposit returns nil if a validator deposit still has to be sent, a description if it was already made, and an
// error if it must not be sent. view is nil in a dry run without a beacon node.
func (p *Pod) decideDeposit(d *Deposits, e *beaconchain.DepositEntry, h depositHistory,
	view *beaconView) (*Standing, error) {
	if view == nil && h.mined != nil {
		return &Standing{Pubkey: e.Pubkey[:], Gwei: e.Gwei, Text: "skipped: sent in transaction " + h.mined.Hex()}, nil
	}
	if view == nil {
		return nil, p.CheckDeposit(e, d.Fork)
	}
	skip := func(format string, a ...any) (*Standing, error) {
		s := view.describe(e.Pubkey, "skipped: "+format, a...)
		return &s, nil
	}
	name, f := short(e.Pubkey), view.funding(e, d.Fork)
	switch {
	case f == nil && d.TopUp:
		return nil, refused("validator %s does not exist, so it cannot be topped up. To create it, leave out --top-up",
			name)
	case f == nil:
		return nil, p.CheckDeposit(e, d.Fork)
	case !beaconchain.WithdrawsTo(f.Credentials, p.Address):
		return nil, refused("validator %s exists already and withdraws to %x, so this deposit would go there too. "+
			"Generate new keys, using the deposit tool's next --validator_start_index", name, f.Credentials)
	case f.hasEntry:
		return skip("this deposit of %s ETH is already in the beacon chain's queue", ether(e.Gwei))
	case h.mined != nil && d.TopUp:
		return skip("this deposit was sent in transaction %s. To send it again, copy the file to a new name", h.mined)
	case h.mined != nil:
		return skip("this deposit was sent in transaction %s", h.mined)
	case d.TopUp && h.unknown != nil:
		return nil, refused("the RPC endpoint has no receipt for transaction %s, which contained this deposit. "+
			"Validator %s has %s ETH. If the deposit is missing from that, delete %s and run the command again",
			h.unknown, name, ether(f.total()), d.Journal)
	case d.TopUp:
		return nil, checkTopUp(e, f)
	case f.explainedBy(e):
		return skip("the validator already exists. To add %s ETH to it, use --top-up", ether(e.Gwei))
	case f.Exiting():
		return nil, errExitingDeposit(f)
	default:
		return nil, refused("validator %s already exists with %s ETH, and there is no record that this deposit of %s "+
			"ETH was sent. To add it to the validator, use --top-up. Otherwise, remove it from the file", name,
			ether(f.total()), ether(e.Gwei))
	}
}

// explainedBy reports whether the validator looks as if the given deposit had created it. This is how a deposit is
// recognized if a multisig or another tool sent it, or if the journal was lost.
func (f *funding) explainedBy(e *beaconchain.DepositEntry) bool {
	funded := f.total() >= e.Gwei || f.Active != beaconchain.Never && f.total()+balanceTolerance > e.Gwei
	// A deposit with compounding (0x02) credentials is often a top-up of an existing validator, so it only explains a
	// balance that is close to its amount. A deposit with 0x01 credentials also explains a larger one.
	exact := e.Credentials[0] == 1 || f.total() < e.Gwei+balanceTolerance
	return e.Gwei >= beaconchain.MinActivationBalance && !f.Exiting() && funded && exact
}

// checkTopUp returns an error if a deposit for an existing validator would not increase its stake.
func checkTopUp(e *beaconchain.DepositEntry, f *funding) error {
	name, after, limit := short(e.Pubkey), f.total()+e.Gwei, f.MaxEffective()
	advice := ""
	if !f.Compounds() {
		advice = ". To raise the limit to 2,048 ETH, run `espresso operator pod compound`"
	}
	switch {
	case e.Gwei < beaconchain.MinDeposit:
		return refused("deposit %s is for %s ETH, but the deposit contract needs at least 1 ETH", name, ether(e.Gwei))
	case f.Exiting():
		return errExitingDeposit(f)
	case e.Gwei > limit || f.EffectiveWith(f.total()) >= limit || after > limit+balanceTolerance:
		return refused("validator %s has %s ETH, and at most %s ETH count for it. The beacon chain would pay the "+
			"excess of this deposit of %s ETH out to the pod%s", name, ether(f.total()), ether(limit), ether(e.Gwei),
			advice)
	case f.Active == beaconchain.Never && after >= beaconchain.MinActivationBalance &&
		f.EffectiveWith(after) < beaconchain.MinActivationBalance:
		return refused("validator %s would have %s ETH but would not be activated, because its effective balance of "+
			"%s ETH only rises once its balance is more than 1.25 ETH higher. Deposit 0.3 ETH more", name,
			ether(after), ether(f.EffectiveBalance))
	}
	return nil
}

func errExitingDeposit(f *funding) error {
	return refused("validator %s is exiting or has exited (exit epoch %d, balance %s ETH), and a deposit cannot "+
		"activate it again. Remove it from the file", short(f.Pubkey), f.Exit, ether(f.balance))
}
