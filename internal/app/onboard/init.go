// Package onboard creates the files of a new operator node, and reads its configuration for the operator commands.
package onboard

import (
	"context"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// Options holds the operator's choices.
type Options struct {
	Layout     Layout
	Deployment string // The path of the network's deployment file.
	L1RPC      []string
	Socket     string           // The address at which other operators reach the node, or enroll.NoSocket.
	Account    operator.Account // It needs an address or a keystore.

	// The remaining settings are optional.
	P2PListen       string
	APIListen       string
	Timing          p2p.Timing // Overrides the values of the other operators.
	NoVoteBroadcast bool

	Cost keystore.Cost
	Warn func(message string)
}

// Result describes the node's files.
type Result struct {
	Operator     string `json:"operator"`
	PublicKey    string `json:"public_key"`
	Config       string `json:"config"`
	Keystore     string `json:"keystore"`
	PasswordFile string `json:"password_file"`
	Vault        string `json:"vault"`
	Proof        string `json:"proof"`

	Stake AcceptedStake `json:"accepted_stake"`
}

// Init creates the node's files that do not exist yet. It never replaces a key, a password or a slashing protection
// database, and it can be interrupted and repeated at any point. The configuration is written last, so a node cannot
// start before everything else is on disk.
func Init(ctx context.Context, o Options) (*Result, error) {
	cfg, err := o.config()
	if err != nil {
		return nil, err
	}
	n, err := dialNetwork(ctx, o)
	if err != nil {
		return nil, err
	}
	defer n.client.Close()
	if cfg.P2P.Socket == enroll.NoSocket {
		warning, err := CheckNoSocket(ctx, n.deployment, o.L1RPC)
		if err != nil {
			return nil, err
		}
		if warning != "" {
			o.Warn(warning)
		}
	}
	l := o.Layout
	lock, err := l.lock()
	if err != nil {
		return nil, err
	}
	defer func() { _ = lock.Close() }() // The lock protects no buffered data.
	configured, err := l.hasConfig(cfg)
	if err == nil && !configured {
		err = n.adoptSettings(ctx, o, &cfg)
	}
	if err != nil {
		return nil, err
	}
	if configured {
		o.Warn(l.Config() + " already exists, and keeps its settings")
	}
	if err := l.copyDeployment(o.Deployment, n.deployment); err != nil {
		return nil, err
	}
	key, err := l.ensureKey(n.deployment.Domain(), o.Cost, configured)
	if err != nil {
		return nil, err
	}
	if err := n.writeProof(ctx, l.proof(), key, cfg); err != nil {
		return nil, err
	}
	if err = l.chownState(); err == nil && !configured {
		err = l.writeConfig(cfg)
	}
	if err != nil {
		return nil, err
	}
	return &Result{
		Operator:     cfg.Account.Address,
		PublicKey:    key.Public().String(),
		Config:       l.Config(),
		Keystore:     l.keystore(),
		PasswordFile: l.password(),
		Vault:        l.vault(),
		Proof:        l.proof(),
		Stake:        n.acceptedStake(ctx),
	}, nil
}
