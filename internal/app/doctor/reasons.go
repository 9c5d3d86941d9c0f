package doctor

import (
	"slices"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/operator/progress"
)

// consequences lists health reasons, each with the other reasons that it causes. The first match counts.
var consequences = []struct {
	cause   progress.Reason
	effects []string
}{
	{progress.Storage, []string{"signing", "chain", "mempool"}},
	{progress.Clock, []string{"network", "signing", "chain", "mempool"}},
	{progress.Network, []string{"signing", "chain", "mempool"}},
	{progress.Era, []string{"signing"}},
}

// adviceFor returns the remedy for one of the node's health reasons. The node's own detail only lists the usual
// suspects, so the doctor replaces it if another reason or an earlier check has found the cause.
func (c *checker) adviceFor(r schema.CheckReason, all []schema.CheckReason) string {
	network := r.Reason == string(progress.Network)
	switch {
	case network && c.peersRemedy != "":
		return c.peersRemedy
	case c.peersRemedy == lineRemedy && (r.Reason == string(progress.Socket) || r.Reason == string(progress.Ethereum)):
		return lineRemedy
	}
	for _, known := range consequences {
		failing := slices.ContainsFunc(all, func(o schema.CheckReason) bool { return o.Reason == string(known.cause) })
		if failing && slices.Contains(known.effects, r.Reason) {
			return "this follows from `" + string(known.cause) + "`; if it remains after that is fixed, run the " +
				"doctor again"
		}
	}
	if network && len(c.ahead) > 0 && (c.node == nil || !hasHubs(c.node.Role)) {
		return "this machine reaches other operators, but the node is not connected to more than two thirds of the " +
			"stake: wait if it has just started, and otherwise ask the other operators whether they are online"
	}
	return r.Detail
}
