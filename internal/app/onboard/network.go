package onboard

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/doctor"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// network is a connection to a verified deployment.
type network struct {
	deployment *deploy.Deployment
	client     *ethclient.Client
}

// CheckEndpoints returns an error unless every URL is an Ethereum endpoint that has the contracts of the deployment
// file.
func CheckEndpoints(ctx context.Context, deployment string, urls []string) error {
	o := Options{Deployment: deployment}
	for i, text := range urls {
		if _, err := httpx.Parse(text, "http", "https", "ws", "wss"); err != nil {
			return fmt.Errorf("URL %d is not valid: %w", i+1, err)
		}
		o.L1RPC = append(o.L1RPC, strings.TrimSpace(text))
	}
	n, err := dialNetwork(ctx, o)
	if err == nil {
		n.client.Close()
	}
	return err
}

func dialNetwork(ctx context.Context, o Options) (*network, error) {
	d, err := deploy.Load(o.Deployment)
	if err != nil {
		return nil, err
	}
	client, skipped, err := enroll.Dial(ctx, o.L1RPC, d.ChainID)
	if err != nil {
		return nil, err
	}
	// A faulty endpoint in the configuration can stall the node, so none is skipped.
	if err := errors.Join(append(skipped, d.Verify(ctx, client))...); err != nil {
		client.Close()
		return nil, err
	}
	return &network{d, client}, nil
}

// adoptSettings sets the values that must match the network.
func (n *network) adoptSettings(ctx context.Context, o Options, c *operator.Config) error {
	lightClient, err := n.deployment.LightClientCaller(n.client)
	if err != nil {
		return err
	}
	params, err := lightClient.Parameters(&bind.CallOpts{Context: ctx})
	if err != nil {
		return fmt.Errorf("read the chain's parameters: %w", err)
	}
	c.Payload.MaxBytes = max(c.Payload.MaxBytes, 2*int(params.MaxPayload)/hotshot.FullPart)

	var reported p2p.Timing
	if o.Timing.ViewTimeout == 0 || o.Timing.L1Delay == 0 {
		if reported, err = n.timing(ctx, o.L1RPC); err != nil {
			return fmt.Errorf("query the other operators for their settings (to skip this, pass --view-timeout and "+
				"--l1-delay): %w", err)
		}
	}
	adopt := func(key string, setting *time.Duration, value time.Duration) {
		if value == 0 {
			o.Warn(fmt.Sprintf("too few operators report their %s, so the default of %s is used; confirm it with the "+
				"network's admin", key, *setting))
		}
		*setting = cmp.Or(value, *setting)
	}
	adopt("consensus.view_timeout", &c.Consensus.ViewTimeout, cmp.Or(o.Timing.ViewTimeout, reported.ViewTimeout))
	adopt("consensus.l1_delay", &c.Consensus.L1Delay, cmp.Or(o.Timing.L1Delay, reported.L1Delay))
	c.Key.Doppelganger = max(c.Key.Doppelganger, 2*c.Consensus.ViewTimeout)
	return c.Validate()
}

// timing returns the consensus settings of the registered operators.
func (n *network) timing(ctx context.Context, urls []string) (p2p.Timing, error) {
	l1, err := chain.New(chain.Config{URLs: urls, ChainID: n.deployment.ChainID, Log: zerolog.Nop()})
	if err != nil {
		return p2p.Timing{}, err
	}
	defer l1.Close()
	final, err := l1.Finalized(ctx)
	if err != nil || final.Number < n.deployment.DeployedAtBlock {
		return p2p.Timing{}, err
	}
	table, err := registry.ReadTable(ctx, l1, n.deployment, final)
	if err != nil {
		return p2p.Timing{}, err
	}
	return doctor.NetworkTiming(ctx, n.deployment.Domain(), table.Members, table.Sockets, types.Address{})
}

// writeProof exports the key's proof of possession. It only replaces a file that is itself a proof.
func (n *network) writeProof(ctx context.Context, path string, key *bls.SecretKey, c operator.Config) error {
	if _, err := enroll.LoadProof(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	text, err := ExportProof(ctx, n.client, enroll.Config{
		Deployment: n.deployment,
		Wallet:     enroll.Wallet{Address: common.HexToAddress(c.Account.Address)},
		BLS:        key,
		Socket:     c.P2P.Socket,
	})
	if err != nil {
		return err
	}
	return atomicfile.Write(path, text, 0o644)
}

// ExportProof returns the file with which the configured operator can register the configured BLS key.
func ExportProof(ctx context.Context, client enroll.Chain, cfg enroll.Config) ([]byte, error) {
	op, err := enroll.New(client, cfg)
	if err != nil {
		return nil, err
	}
	proof, err := op.Prove(ctx)
	if err != nil {
		return nil, err
	}
	return proof.Encode()
}
