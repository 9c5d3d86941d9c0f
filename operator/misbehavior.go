package operator

import (
	"context"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/doppelganger"
	"github.com/espresso-avs/espresso/operator/internal/apiview"
	"github.com/espresso-avs/espresso/operator/proposer"
)

// Tests and the devnet make a node misbehave through the Composer, Empty, LeavesOut and Unasked fields of Dependencies.
// Only this file reads those fields. It wraps the honest components where parts.go wires them together, so the
// components themselves contain no dishonest code. If the fields are unset, nothing is wrapped.

// wrapComposer returns the wrapper for the component that chooses payloads, or nil for an honest node.
func (d *Dependencies) wrapComposer() func(proposer.Composer) proposer.Composer {
	if d.Composer != nil || d.Empty == nil {
		return d.Composer
	}
	return func(honest proposer.Composer) proposer.Composer { return emptyComposer{honest, d.Empty} }
}

// emptyComposer proposes empty blocks in the selected views, even if transactions are pending.
type emptyComposer struct {
	proposer.Composer
	selected func(types.Slot) bool
}

// Compose implements proposer.Composer.
func (c emptyComposer) Compose(ctx context.Context, r *hotshot.BuildPayload) (*proposer.Payload, bool, error) {
	if c.selected(r.Slot) {
		return nil, false, nil
	}
	return c.Composer.Compose(ctx, r)
}

// wrapAPI returns the backend of the API server, which censors transactions if LeavesOut is set.
func (d *Dependencies) wrapAPI(honest *apiview.View) api.Node {
	if d.LeavesOut == nil {
		return honest
	}
	return censoringView{honest, d.LeavesOut}
}

// censoringView acknowledges the selected transactions and drops them. It embeds the concrete view, so that it also
// implements the API's optional interfaces, such as api.Finder.
type censoringView struct {
	*apiview.View
	selected func(payload.Transaction) bool
}

// Submit implements api.Node.
func (v censoringView) Submit(ctx context.Context, tx payload.Transaction) (types.Hash, error) {
	if v.selected(tx) {
		return tx.Hash(), nil
	}
	return v.View.Submit(ctx, tx)
}

// recordCheck reports whether the node's saved voting state (the safety record) is outdated.
type recordCheck = func(context.Context) (outdated bool, err error)

// wrapRecordCheck returns the startup check of the saved voting state. If Unasked is set, the check declares the state
// current without asking any peer.
func (d *Dependencies) wrapRecordCheck(honest recordCheck, detector *doppelganger.Detector) recordCheck {
	if !d.Unasked {
		return honest
	}
	return func(context.Context) (bool, error) {
		detector.Settle(false)
		return false, nil
	}
}

// wrapKeyCheck returns a startup check for evidence against the node's own key. If Unasked is set, it does nothing.
func (d *Dependencies) wrapKeyCheck(honest func() error) func() error {
	if !d.Unasked {
		return honest
	}
	return func() error { return nil }
}

// wrapKeyWatch is like wrapKeyCheck for the task that watches for such evidence while the node runs.
func (d *Dependencies) wrapKeyWatch(honest func(context.Context) error) func(context.Context) error {
	if !d.Unasked {
		return honest
	}
	return func(context.Context) error { return nil }
}
