package onboard

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ethereum/go-ethereum/common"
	"gopkg.in/yaml.v3"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/internal/configfile/parse"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// config returns the configuration that the options describe, without the values that come from the network.
func (o Options) config() (c operator.Config, err error) {
	c = operator.DefaultConfig()
	o.Layout.setPaths(&c)
	c.L1RPC, c.P2P.Socket = o.L1RPC, strings.TrimSpace(o.Socket)
	c.API.Listen, c.Consensus.NoVoteBroadcast = cmp.Or(o.APIListen, c.API.Listen), o.NoVoteBroadcast
	c.API.EigenServices = "object"
	if c.Account, err = completeAccount(o.Account); err != nil {
		return c, err
	}
	if a := c.Account.Beacon; a != "" {
		if _, err := httpx.Parse(a); err != nil {
			return c, fmt.Errorf("invalid URL of the beacon node: %w", err)
		}
	}
	if c.P2P.Listen, err = listenAddresses(c.P2P.Socket, o.P2PListen); err != nil {
		return c, err
	}
	return c, c.Validate()
}

// listenAddresses returns the value of p2p.listen. Unless the user has chosen one, it follows from the socket.
func listenAddresses(socket, chosen string) ([]string, error) {
	if socket != enroll.NoSocket {
		public, err := parseSocket(socket)
		if err != nil {
			return nil, err
		}
		chosen = cmp.Or(chosen, listenAddress(public))
	}
	if chosen == "" {
		return nil, nil
	}
	listen, err := p2p.ParseSocket(chosen)
	if err != nil {
		return nil, err
	}
	return []string{listen.String()}, nil
}

// CheckSocket returns an error if Init would reject the address as a socket.
func CheckSocket(text string) error {
	_, err := parseSocket(text)
	return err
}

func parseSocket(text string) (p2p.Socket, error) {
	if err := parse.Socket(text); err != nil {
		return p2p.Socket{}, fmt.Errorf("invalid socket: %w", err)
	}
	socket, err := p2p.ParseSocket(text)
	if err != nil {
		return socket, err
	}
	return socket, socket.Dialable()
}

// CheckOperator returns an error if Init would reject the operator's address.
func CheckOperator(text string) error {
	address, err := parse.Address(text)
	if err == nil && address == (common.Address{}) {
		return errors.New("the zero address cannot be an operator")
	}
	return err
}

// listenAddress returns the address on which a node must listen to be reached at socket.
func listenAddress(socket p2p.Socket) string {
	parts := strings.Split(socket.Addr.String(), "/") // For example, "", "ip6", "::1", "tcp" and "9470".
	family, port := parts[1], parts[len(parts)-1]
	switch {
	case socket.Loopback() && strings.HasPrefix(family, "ip"):
		return socket.Addr.String()
	case strings.HasSuffix(family, "6"):
		return net.JoinHostPort("::", port)
	default:
		return net.JoinHostPort("0.0.0.0", port)
	}
}

// completeAccount reads the account's address from its keystore, if it has one, and makes its paths absolute.
func completeAccount(a operator.Account) (_ operator.Account, err error) {
	if a.Keystore != "" {
		info, err := keystore.Inspect(a.Keystore)
		if err != nil {
			return a, err
		}
		if info.Kind != keystore.ECDSA {
			return a, fmt.Errorf("%s holds a %s key, and not an Ethereum (ecdsa) key", a.Keystore, info.Kind)
		}
		a.Address = cmp.Or(a.Address, info.Public)
		if own := common.HexToAddress(info.Public); own != (common.Address{}) && own != common.HexToAddress(a.Address) {
			return a, fmt.Errorf("the operator is %s, but %s belongs to %s", a.Address, a.Keystore, own)
		}
	}
	if err := CheckOperator(a.Address); err != nil {
		return a, fmt.Errorf("the operator's address is not valid, so check --operator: %w", err)
	}
	a.Address = common.HexToAddress(a.Address).Hex()
	for _, path := range []*string{&a.Keystore, &a.PasswordFile} {
		if *path != "" && err == nil {
			*path, err = filepath.Abs(*path)
		}
	}
	return a, err
}

// hasConfig reports whether the node already has a configuration. It returns an error if that differs from want in the
// endpoints, the addresses or the key.
func (l Layout) hasConfig(want operator.Config) (bool, error) {
	if isMissing(l.Config()) {
		return false, nil
	}
	have := operator.DefaultConfig()
	if err := configfile.Read(l.Config(), sampleConfig, &have); err != nil {
		return false, err
	}
	have.Key.Doppelganger = want.Key.Doppelganger
	if l.Service != nil && have.Deployment == "deployments/devnet.json" && have.Key == want.Key {
		return false, nil // This is the package's sample.
	}
	if have.Key != want.Key || have.Deployment != want.Deployment || have.Account != want.Account ||
		have.P2P.Socket != want.P2P.Socket || have.API.Listen != want.API.Listen ||
		!slices.Equal(have.L1RPC, want.L1RPC) {
		return false, fmt.Errorf("%s already exists with different settings, and is never overwritten: edit it, or "+
			"use a new directory", l.Config())
	}
	return true, nil
}

const configHeader = `# Configuration of an operator's node, which the "espresso operator" commands also read.
# docs/reference/configuration.md describes all settings. Never restore key.vault from a backup, and only
# copy it in a move (docs/operators/keys.md).
`

// writeConfig writes the settings that Init has determined. Other users cannot read the file, because the URLs may
// contain API keys. The package's sample is kept under a different name.
func (l Layout) writeConfig(c operator.Config) error {
	type section = map[string]any
	text, err := yaml.Marshal(section{
		"account":       c.Account,
		"api":           section{"listen": c.API.Listen, "eigen_services": c.API.EigenServices},
		"consensus":     c.Consensus,
		"data_dir":      c.DataDir,
		"deployment":    c.Deployment,
		"evidence_file": c.EvidenceFile,
		"key":           c.Key,
		"l1_rpc":        c.L1RPC,
		"p2p":           section{"listen": c.P2P.Listen, "socket": c.P2P.Socket},
		"payload":       section{"max_bytes": c.Payload.MaxBytes},
		"storage":       section{"shares_only": true},
	})
	if err != nil {
		return err
	}
	text = append([]byte(configHeader), text...)
	if l.Service == nil {
		return atomicfile.Write(l.Config(), text, 0o600)
	}
	pending := l.Config() + atomicfile.TempSuffix
	if err := atomicfile.Write(pending, text, 0o640); err != nil {
		return err
	}
	if err := os.Chown(pending, -1, l.Service.GID); err != nil {
		return err
	}
	if err := os.Rename(l.Config(), l.Config()+".sample"); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return errors.Join(os.Rename(pending, l.Config()), atomicfile.SyncDir(l.Dir))
}
