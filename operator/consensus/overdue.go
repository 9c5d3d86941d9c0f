package consensus

import "github.com/espresso-avs/espresso/core/hotshot"

// obtainLanePayload returns a job that fetches the payload of a lane's block in an epoch with hubs.
func (ex *executor) obtainLanePayload(r hotshot.ObtainShares) job { return ex.obtainShare(r) }

// fetchOverdue returns a job that fetches the payload of an overdue batch. No node announces one yet.
func (*executor) fetchOverdue(hotshot.FetchOverdue) job { return nil }
