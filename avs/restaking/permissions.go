package restaking

import (
	"context"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/PermissionController"
	"github.com/Layr-Labs/eigensdk-go/chainio/clients/elcontracts"
	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/revert"
)

// The kinds of steps that call EigenLayer's PermissionController.
const (
	ProposeAdmin    enroll.Kind = "propose_admin"
	CancelAdmin     enroll.Kind = "cancel_admin"
	AcceptAdmin     enroll.Kind = "accept_admin"
	RemoveAdmin     enroll.Kind = "remove_admin"
	AddAppointee    enroll.Kind = "add_appointee"
	RemoveAppointee enroll.Kind = "remove_appointee"
)

// Admins lists the accounts that have all permissions for an operator, including the permission to add other admins.
type Admins struct {
	Admins  []common.Address `json:"admins"`
	Pending []common.Address `json:"pending"` // Proposed admins that have not accepted yet.
}

func (a *Account) permissions() (*elcontracts.ChainReader, error) {
	if a.Deployment.PermissionController == (common.Address{}) {
		return nil, errNoContract("permission_controller")
	}
	return a.reader()
}

// Admins returns the operator's admins. An operator that has never added one is its own admin.
func (a *Account) Admins() (all Admins, err error) {
	c, err := a.permissions()
	if err != nil {
		return all, err
	}
	if all.Admins, err = c.ListAdmins(a.At.Context, a.Operator); err != nil {
		return all, readError("PermissionController.getAdmins", err)
	}
	if all.Pending, err = c.ListPendingAdmins(a.At.Context, a.Operator); err != nil {
		return all, readError("PermissionController.getPendingAdmins", err)
	}
	return all, nil
}

// ProposeAdmin plans to propose an admin, which must then accept. Adding the first admin would remove all permissions
// from the operator's own account. That account is therefore made an admin first, unless handOver is true.
func (a *Account) ProposeAdmin(ctx context.Context, admin common.Address, handOver bool) ([]enroll.Step, error) {
	now, err := a.Admins()
	if err != nil {
		return nil, err
	}
	if slices.Contains(now.Admins, admin) && admin != a.Operator {
		return nil, nil
	}
	var steps []enroll.Step
	if !handOver && slices.Equal(now.Admins, []common.Address{a.Operator}) && !a.isExplicitAdmin(ctx) {
		if !slices.Contains(now.Pending, a.Operator) {
			if steps, err = a.add(steps, ProposeAdmin, "addPendingAdmin", []any{a.Operator, a.Operator},
				"propose %s as its own admin, so that it keeps its permissions when other admins are added",
				a.Operator); err != nil {
				return nil, err
			}
		}
		if steps, err = a.add(steps, AcceptAdmin, "acceptAdmin", []any{a.Operator}, "accept the proposal"); err != nil {
			return nil, err
		}
	}
	if admin == a.Operator || slices.Contains(now.Pending, admin) {
		return steps, nil
	}
	return a.add(steps, ProposeAdmin, "addPendingAdmin", []any{a.Operator, admin},
		"propose %s as an admin of %s: after `espresso operator admin accept`, it can do everything for the operator "+
			"except move its stake", admin, a.Operator)
}

// isExplicitAdmin reports whether the operator was explicitly added as its own admin. It simulates a call, because no
// view function distinguishes that from having no admins.
func (a *Account) isExplicitAdmin(ctx context.Context) bool {
	ask, err := enroll.NewStep("", a.Deployment.PermissionController,
		PermissionController.PermissionControllerMetaData, "addPendingAdmin", []any{a.Operator, a.Operator}, "")
	if err != nil {
		return false
	}
	call := ethereum.CallMsg{From: a.Operator, To: &ask.To, Data: ask.Data}
	_, err = a.Chain.CallContract(ctx, call, a.At.BlockNumber)
	return revert.Is(err, "AdminAlreadySet")
}

// AcceptAdmin plans for sender to accept its proposal as an admin of the operator.
func (a *Account) AcceptAdmin(sender common.Address) ([]enroll.Step, error) {
	now, err := a.Admins()
	if err != nil {
		return nil, err
	}
	switch {
	case slices.Contains(now.Pending, sender):
		return a.add(nil, AcceptAdmin, "acceptAdmin", []any{a.Operator}, "become an admin of %s", a.Operator)
	case slices.Contains(now.Admins, sender):
		return nil, nil
	default:
		return nil, refused("%s was not proposed as an admin of %s: an existing admin must run `espresso operator "+
			"admin add` first", sender, a.Operator)
	}
}

// RemoveAdmin plans to remove an admin, or to cancel its proposal if it has not accepted yet.
func (a *Account) RemoveAdmin(admin common.Address) ([]enroll.Step, error) {
	now, err := a.Admins()
	switch {
	case err != nil:
		return nil, err
	case slices.Contains(now.Pending, admin):
		return a.add(nil, CancelAdmin, "removePendingAdmin", []any{a.Operator, admin}, "cancel the proposal of %s",
			admin)
	case !slices.Contains(now.Admins, admin):
		return nil, nil
	case len(now.Admins) == 1:
		return nil, refused("%s is the only admin, and the last one cannot be removed: add another one first", admin)
	default:
		return a.add(nil, RemoveAdmin, "removeAdmin", []any{a.Operator, admin}, "remove admin %s", admin)
	}
}

// Appointed returns the permissions that an appointee has for the operator.
func (a *Account) Appointed(appointee common.Address) ([]Right, error) {
	c, err := a.permissions()
	if err != nil {
		return nil, err
	}
	targets, selectors, err := c.ListAppointeePermissions(a.At.Context, a.Operator, appointee)
	if err != nil {
		return nil, readError("PermissionController.getAppointeePermissions", err)
	}
	out, known := []Right{}, Rights(a.Deployment)
	for i, target := range targets {
		out = append(out, named(known, target, selectors[i]))
	}
	return out, nil
}

// Appointees returns the appointees of each permission in Rights, by the permission's name.
func (a *Account) Appointees() (map[string][]common.Address, error) {
	c, err := a.permissions()
	if err != nil {
		return nil, err
	}
	out := map[string][]common.Address{}
	for _, r := range Rights(a.Deployment) {
		who, err := c.ListAppointees(a.At.Context, a.Operator, r.Target, r.selector())
		if err != nil {
			return nil, readError("PermissionController.getAppointees", err)
		}
		if len(who) > 0 {
			out[r.Name] = who
		}
	}
	return out, nil
}

// Appoint plans to grant permissions to an appointee, or to revoke them if take is true. It skips permissions that are
// already in the desired state.
func (a *Account) Appoint(appointee common.Address, rights []Right, take bool) (steps []enroll.Step, err error) {
	has, err := a.Appointed(appointee)
	if err != nil {
		return nil, err
	}
	for _, r := range rights {
		if slices.Contains(has, r) != take {
			continue
		}
		args := []any{a.Operator, appointee, r.Target, r.selector()}
		if take {
			steps, err = a.add(steps, RemoveAppointee, "removeAppointee", args, "revoke the permission %q from %s", r,
				appointee)
		} else {
			steps, err = a.add(steps, AddAppointee, "setAppointee", args, "grant %s the permission %q", appointee, r)
		}
		if err != nil {
			return nil, err
		}
	}
	return steps, nil
}

func (a *Account) add(steps []enroll.Step, kind enroll.Kind, method string, args []any, text string,
	of ...any) ([]enroll.Step, error) {
	s, err := enroll.NewStep(kind, a.Deployment.PermissionController,
		PermissionController.PermissionControllerMetaData, method, args, text, of...)
	return append(steps, s), err
}
