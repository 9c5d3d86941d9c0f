package deploy

import "github.com/espresso-avs/espresso/avs/deployment"

type (
	// Deployment lists the addresses of the contracts on one chain.
	Deployment = deployment.Deployment
	// CoreAddresses are the addresses of the EigenLayer core contracts.
	CoreAddresses = deployment.CoreAddresses
	// Takeover is the replacement of one light client by another.
	Takeover = deployment.Takeover
	// Backend is the part of an Ethereum client that this package needs.
	Backend = deployment.Backend
)

// These names are defined and documented in package deployment. Import that package instead if you do not send
// transactions, because it has fewer dependencies.
var (
	ErrWrongFile    = deployment.ErrWrongFile
	Load            = deployment.Load
	Decode          = deployment.Decode
	PreviousSlasher = deployment.PreviousSlasher
	IsStrict        = deployment.IsStrict
	HasAuditor      = deployment.HasAuditor
)
