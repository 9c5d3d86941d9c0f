package newrollup

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/configfile"
)

const deploymentFile = "deployment.json"

// NewChain returns the chain at the given position in Params.Chains, with its file name.
func NewChain(position int, id, namespace uint64) Chain {
	c := Chain{ID: id, Namespace: namespace, GenesisFile: "genesis.json"}
	if position > 0 {
		c.GenesisFile = fmt.Sprintf("genesis-%d.json", id)
	}
	return c
}

// ConfigFile returns the name of the configuration file for the chain's node.
func (c Chain) ConfigFile() string { return "rollup" + c.suffix() + ".yaml" }

func (c Chain) suffix() string {
	return strings.TrimPrefix(strings.TrimSuffix(c.GenesisFile, ".json"), "genesis")
}

// WriteGenesis writes the genesis files to dir. It writes the first rollup's file last, so all of them are complete if
// that one exists.
func WriteGenesis(dir string, rollups []Created) error {
	for _, r := range slices.Backward(rollups) {
		raw, err := r.encodeGenesis()
		if err != nil {
			return err
		}
		if err := atomicfile.Write(filepath.Join(dir, r.GenesisFile), raw, 0o644); err != nil {
			return err
		}
	}
	return nil
}

func (r *Created) encodeGenesis() ([]byte, error) {
	raw, err := json.MarshalIndent(r.Genesis, "", "  ")
	if err != nil {
		return nil, fmt.Errorf("encode the genesis of chain %d: %w", r.ID, err)
	}
	return append(raw, '\n'), nil
}

// checkGenesisFile returns an error if dir has a different genesis under the rollup's file name.
func (r *Created) checkGenesisFile(dir string) error {
	path := filepath.Join(dir, r.GenesisFile)
	existing, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	raw, err := r.encodeGenesis()
	if err == nil && !bytes.Equal(existing, raw) {
		err = fmt.Errorf("%s is the genesis of a different rollup; move that rollup's directory first", path)
	}
	return err
}

// Output describes the directory that `espresso rollup new` writes. It holds everything that a node needs.
type Output struct {
	Dir        string
	Deployment *deploy.Deployment
	// DeploymentPath is the file that Deployment was read from. A file with the sequencer network's genesis state may
	// be next to it.
	DeploymentPath string
	Listen         string // the first rollup's JSON-RPC address; further rollups use the following ports
	L1RPC          []string
	Operators      []string
	EpochBlocks    uint64 // the length of a sequencer epoch, or 0 if it is unknown
}

// Check returns an error if a setting is invalid, or if writing the files would overwrite anything.
func (o *Output) Check(chains []Chain) error {
	var errs configfile.Faults
	_, err := o.listenAddress(len(chains) - 1)
	errs.Check(err == nil, "--listen %q is not a valid address such as 127.0.0.1:8645", o.Listen)
	errs.L1(o.L1RPC)
	errs.Operators(o.Operators)
	for _, c := range chains {
		for _, name := range []string{c.GenesisFile, c.ConfigFile(), archiveFile} {
			path := filepath.Join(o.Dir, name)
			if _, err := os.Lstat(path); err == nil {
				return fmt.Errorf("%s already exists, so nothing was deployed; to create another rollup, choose a "+
					"different --dir", path)
			} else if !errors.Is(err, fs.ErrNotExist) {
				return fmt.Errorf("--dir: %w", err)
			}
		}
	}
	if existing, err := deploy.Load(filepath.Join(o.Dir, deploymentFile)); !errors.Is(err, fs.ErrNotExist) {
		errs.Check(err == nil && existing.ChainID == o.Deployment.ChainID &&
			existing.LightClient == o.Deployment.LightClient,
			"%s has the %s of a different network; choose a different --dir", o.Dir, deploymentFile)
	}
	return errs.Err()
}

// Prepare creates the directory and copies the network's files into it. Call it before Deploy, so that a directory
// that cannot be written costs no gas.
func (o *Output) Prepare() error {
	if err := atomicfile.MkdirAll(o.Dir, 0o750); err != nil {
		return fmt.Errorf("--dir: %w", err)
	}
	target := filepath.Join(o.Dir, deploymentFile)
	if err := o.Deployment.Save(target); err != nil {
		return err
	}
	// Copy the file with the sequencer network's genesis state, which lets a node start even if its Ethereum provider
	// has pruned the logs of the genesis.
	record, err := os.ReadFile(registry.RecordFile(o.DeploymentPath))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read the network's genesis record: %w", err)
	}
	return atomicfile.Write(registry.RecordFile(target), record, 0o644)
}

// Write writes the configuration and the genesis of each rollup, and the configuration of their archive. It never
// replaces a different genesis, which can be there if an interrupted run is resumed after another one has used the
// directory.
func (o *Output) Write(rollups []Created) error {
	for _, r := range rollups {
		if err := r.checkGenesisFile(o.Dir); err != nil {
			return err
		}
	}
	for i, r := range rollups {
		listen, err := o.listenAddress(i)
		if err != nil {
			return err
		}
		config := o.config(r.Chain, listen)
		if r.Genesis.Terms.Sale != nil {
			wallets, err := o.listenAddress(i + walletPortOffset)
			if err != nil {
				wallets = "" // the port would exceed 65535, so the user has to choose one
			}
			config = fmt.Appendf(config, walletTemplate, wallets)
		}
		// Only the owner can read the file, because an L1 URL often contains an API key.
		if err := atomicfile.Write(filepath.Join(o.Dir, r.ConfigFile()), config, 0o600); err != nil {
			return err
		}
	}
	if err := o.writeArchive(rollups[0].Genesis); err != nil {
		return err
	}
	return WriteGenesis(o.Dir, rollups)
}

func (o *Output) listenAddress(position int) (string, error) {
	host, text, err := net.SplitHostPort(o.Listen)
	if err != nil {
		return "", err
	}
	port, err := strconv.Atoi(text)
	if err != nil || port < 1 || port+position > 65535 {
		return "", fmt.Errorf("invalid port %q", text)
	}
	return net.JoinHostPort(host, strconv.Itoa(port+position)), nil
}

const configTemplate = `# A node of rollup %[1]d. Start it with
#   espresso rollup run --config %[2]s
# Relative paths are relative to this file. docs/rollups/rollup-node.md describes all keys.

# The rollup's definition. Every node must use the same file, so do not edit it.
genesis: %[3]s

# The rollup's blocks and state.
data_dir: data%[4]s

# Address of the JSON-RPC server.
listen: %[5]q

# The sequencer's contract addresses, and Ethereum JSON-RPC endpoints from independent providers.
deployment: deployment.json
l1_rpc: %[6]s

# APIs of operators or full nodes. The node verifies their responses, and fails over between them.
# Add your archive (archive.yaml) once it runs.
operators: %[7]s

# With a funded Ethereum account, the node posts checkpoints if no aggregator does, which prevents a needless outage.
# If the genesis lists submitters, the node needs either the account of one of them, or gateway.
# account:
#   keystore: account.json
#   password_file: account.password
`

// walletPortOffset is the distance from a node's JSON-RPC port to its port for wallets.
const walletPortOffset = 100

const walletTemplate = `
# Address of a second JSON-RPC server, on which wallets get preconfirmed receipts.
preconfirmations:
  listen: %q
  # A devnet's preconfer has a private address, which needs this setting.
  # allow_private_urls: true
`

func (o *Output) config(c Chain, listen string) []byte {
	return fmt.Appendf(nil, configTemplate, c.ID, c.ConfigFile(), c.GenesisFile, c.suffix(), listen, yamlList(o.L1RPC),
		yamlList(o.Operators))
}

// yamlList formats a list on one line. Go's quoted strings are valid in YAML.
func yamlList(values []string) string {
	var list bytes.Buffer
	for i, v := range values {
		if i > 0 {
			list.WriteString(", ")
		}
		list.WriteString(strconv.Quote(v))
	}
	return "[" + list.String() + "]"
}
