package slasher

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"strings"

	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/slashing/cases"
)

// errBlocked means that the contracts reject valid evidence, and that a replacement of a contract could change this.
// Such a case stays open.
var errBlocked = errors.New("blocked")

var errOutdated = fmt.Errorf("%w: this version of the slasher contract does not accept the evidence. The case is "+
	"submitted once the contract is replaced (see docs/admin/replacing.md)", errBlocked)

// postpone records why a case is blocked, and skips the case until the current L1 block is finalized.
func (s *Slasher) postpone(ctx context.Context, c cases.Case, why error) (err error) {
	if s.resolvedSince[c.ID], err = s.l1Head(ctx); err != nil {
		return err
	}
	c.Detail = why.Error()
	if err := s.markAs(c.ID, c.Mark, nil, blockedLine); err != nil {
		return err
	}
	if s.d.Blocked != nil {
		s.d.Blocked(c)
	}
	return nil
}

// blockedCase returns an error if a case is blocked, because its evidence expires unless the AVS admin acts.
func (s *Slasher) blockedCase() error {
	if s.d.Docket == nil {
		return nil
	}
	for _, c := range s.d.Docket.Cases() {
		if !c.State.Ended() && strings.HasPrefix(c.Detail, errBlocked.Error()) {
			return fmt.Errorf("case %s is %s", c.ID.Short(), c.Detail)
		}
	}
	return nil
}

// requireAuditor returns errOutdated if the slasher contract is of version 0.3.0 or earlier.
func (s *Slasher) requireAuditor(ctx context.Context) error {
	_, err := s.openAuditor(ctx)
	if errors.Is(err, errNoAuditor) {
		return errOutdated
	}
	return err
}

// checkLasting returns errBlocked if a replacement could lift a permanent revert. That only applies to the deadline,
// because all other causes are in the evidence, in EigenLayer, in a final stake table, or in records that a new
// contract inherits.
func (s *Slasher) checkLasting(ctx context.Context, why error) error {
	if contractError(why) != "EvidenceTooOld" {
		return nil
	}
	// Contracts up to version 0.3.0 give a skipped epoch the deadline zero.
	if deadline, ok := revertArg[*big.Int](why, 1); ok && deadline.Sign() == 0 {
		return errOutdated
	}
	if pending, err := s.isReplacementPending(ctx); err != nil || !pending {
		return err
	}
	return fmt.Errorf("%w: the evidence is too old for the current contracts, but their replacement is pending",
		errBlocked)
}

// revertArg returns argument i of the custom error in err.
func revertArg[T any](err error, i int) (arg T, ok bool) {
	var r *revert.Error
	if errors.As(err, &r) && i < len(r.Args) {
		arg, ok = r.Args[i].(T)
	}
	return arg, ok
}
