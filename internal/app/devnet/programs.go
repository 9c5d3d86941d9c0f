package devnet

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/builders"
	"github.com/espresso-avs/espresso/operator/cocoa"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// program is a service that the devnet runs. With --processes, args is its command line. Otherwise run is called,
// because the command-line library is not safe for concurrent use.
type program struct {
	name string
	args []string
	run  func(ctx context.Context) error
}

func (d *Network) programs(ctx context.Context) ([]program, error) {
	out := d.signers()
	for _, s := range d.operators[:d.cfg.Operators] {
		config := filepath.Join(s.dir, "operator.yaml")
		out = append(out, program{s.name, []string{"operator", "run", "--config", config},
			func(ctx context.Context) error {
				return daemon.Operator(ctx, config, d.host.Fatal, d.nodeOverrides(s)...)
			}})
	}
	if d.relayAddress != "" {
		config, err := d.cocoaConfig()
		if err != nil {
			return nil, err
		}
		out = append(out, program{"cocoa", []string{"cocoa", "--config", config}, func(ctx context.Context) error {
			return daemon.Relay(ctx, config)
		}})
	}
	if d.builderAddress != "" {
		config, err := d.builderConfig()
		if err != nil {
			return nil, err
		}
		out = append(out, program{"builder", []string{"builder", "run", "--config", config},
			func(ctx context.Context) error { return daemon.Builder(ctx, config) }})
	}
	loadNamespaces, err := d.rollupPrograms(ctx)
	if err != nil {
		return nil, err
	}
	out = append(out, loadNamespaces...)
	a, err := d.aggregatorConfig()
	if err != nil {
		return nil, err
	}
	b, err := d.slasherConfigIn(d.path("slasher"))
	if err != nil {
		return nil, err
	}
	out = append(out,
		program{"aggregator", []string{"aggregator", "run", "--config", a}, func(ctx context.Context) error {
			return daemon.Aggregator(ctx, a)
		}},
		program{"slasher", []string{"slasher", "run", "--config", b}, func(ctx context.Context) error {
			return daemon.Slasher(ctx, b, true)
		}})
	if d.cfg.Fork {
		return d.partitionNetwork(out)
	}
	return out, nil
}

// runningProgram is a program that has been started.
type runningProgram struct {
	program program
	binary  string // path of an older release's binary, or empty for this binary
	cancel  context.CancelFunc
	ended   chan struct{}
	process atomic.Pointer[os.Process] // only set with --processes
}

// stop stops the program gracefully and waits until it has exited.
func (r *runningProgram) stop() {
	r.cancel()
	<-r.ended
}

// launch starts a program. If the program exits with an error, the group fails.
func (d *Network) launch(ctx context.Context, group *errgroup.Group, p program) *runningProgram {
	return d.launchFrom(ctx, group, p, "")
}

// launchFrom is like launch, but runs the given binary if it is not empty.
func (d *Network) launchFrom(ctx context.Context, group *errgroup.Group, p program, binary string) *runningProgram {
	own, cancel := context.WithCancel(ctx)
	l := &runningProgram{program: p, binary: binary, cancel: cancel, ended: make(chan struct{})}
	group.Go(func() error {
		defer close(l.ended)
		defer cancel()
		err := d.start(own, l)
		for err != nil && own.Err() == nil && d.acknowledgeStop(p.name) {
			err = d.start(own, l)
		}
		if own.Err() != nil {
			return ctx.Err() // the devnet stopped it
		}
		return d.ended(p, err)
	})
	return l
}

// start runs a program, in this process or in a child process, until ctx is canceled.
func (d *Network) start(ctx context.Context, l *runningProgram) error {
	p := l.program
	if !d.cfg.Processes {
		return p.run(ctx)
	}
	binary, err := binaryOrSelf(l.binary)
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, binary, p.args...)
	cmd.Stderr = os.Stderr
	if !d.cfg.JSON {
		cmd.Env = append(os.Environ(), daemon.LogFormatVariable+"=text")
	}
	cmd.SysProcAttr = newProcessGroup()
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = 10 * time.Second
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start %s: %w", p.name, err)
	}
	if d.cfg.killsHubs() || d.cfg.upgradesToHubs() {
		// Ethereum runs in this process. If it only got the CPU time of one node, requests to it would time out.
		lowerPriority(cmd.Process.Pid)
	}
	l.process.Store(cmd.Process)
	d.events.emit("process", map[string]any{"program": p.name, "pid": cmd.Process.Pid, "args": p.args},
		"%s is process %d: espresso %s", p.name, cmd.Process.Pid, commandLine(p.args))
	return cmd.Wait()
}

// ended handles the exit of a program that the devnet did not stop. If a signal stopped it, the user is expected to
// restart it and the devnet continues. Any other exit is an error.
func (d *Network) ended(p program, err error) error {
	var exit *exec.ExitError
	if stopped := d.cfg.Processes && err == nil; stopped || errors.As(err, &exit) && !exit.Exited() {
		d.kills.Add(1)
		d.events.emit("killed", map[string]any{"program": p.name}, "%s was stopped; start it again with: espresso %s",
			p.name, commandLine(p.args))
		return nil
	}
	if err == nil {
		err = errors.New("exited unexpectedly")
	}
	return fmt.Errorf("%s: %w", p.name, err)
}

func commandLine(args []string) string { return strings.Join(args, " ") }

func (d *Network) urls() []string {
	var out []string
	for _, s := range d.operators[:d.cfg.Operators] {
		out = append(out, "http://"+s.cfg.API.Listen)
	}
	return out
}

func (d *Network) cocoaConfig() (string, error) {
	c := cocoa.DefaultConfig()
	c.URL, c.Listen, c.DataDir, c.Deployment = "http://"+d.relayAddress, d.relayAddress, d.path("cocoa", "data"),
		d.path("deployment.json")
	c.L1RPC, c.Operators, c.LogLevel, c.MaxPayload = []string{d.l1.HTTP()}, d.urls(), d.cfg.LogLevel,
		d.cfg.params().MaxPayload
	if err := os.MkdirAll(d.path("cocoa"), 0o700); err != nil {
		return "", fmt.Errorf("create the relay's directory: %w", err)
	}
	file := d.path("cocoa", "cocoa.yaml")
	return file, writeYAML(file, c)
}

func (d *Network) aggregatorConfig() (string, error) {
	dir := d.path("aggregator")
	var c aggregator.Config
	var err error
	if c.Account.Keystore, c.Account.PasswordFile, err = d.keyFiles(dir, "account", accountAggregator); err != nil {
		return "", err
	}
	c.DataDir, c.Deployment, c.L1RPC, c.Operators = filepath.Join(dir, "data"), d.path("deployment.json"),
		[]string{d.l1.HTTP()}, d.urls()
	c.Every.Blocks, c.Every.Time, c.LogLevel = d.cfg.EveryN, d.cfg.EveryT, d.cfg.LogLevel
	c.Poll, c.Timeout = 500*time.Millisecond, 5*time.Second
	c.Account.Confirmations, c.Account.BumpAfter, c.Account.MaxCostGwei, c.Account.Poll = 1, 5, 100_000_000,
		d.cfg.BlockTime/4
	file := filepath.Join(dir, "aggregator.yaml")
	if kept, err := aggregator.LoadConfig(file); err == nil {
		c.Listen = kept.Listen
	} else if c.Listen, err = p2p.Loopback(); err != nil {
		return "", err
	}
	d.aggregatorURL = "http://" + c.Listen
	return file, writeYAMLIfChanged(file, &c, aggregator.LoadConfig)
}

func (d *Network) slasherConfigIn(dir string) (string, error) {
	var c slasher.Config
	var err error
	if c.Account.Keystore, c.Account.PasswordFile, err = d.keyFiles(dir, "account", accountSlasher); err != nil {
		return "", err
	}
	c.DataDir, c.Deployment, c.L1RPC, c.Operators = filepath.Join(dir, "data"), d.path("deployment.json"),
		[]string{d.l1.HTTP()}, d.urls()
	c.Broadcast, c.LogLevel, c.Poll, c.Timeout = true, d.cfg.LogLevel, 500*time.Millisecond, 5*time.Second
	c.Account.Confirmations, c.Account.BumpAfter, c.Account.MaxCostGwei, c.Account.Poll = 1, 5, 1_000_000_000,
		d.cfg.BlockTime/4
	c.Marketplace = slasher.DefaultMarketplace()
	file := filepath.Join(dir, "slasher.yaml")
	return file, writeYAMLIfChanged(file, &c, slasher.LoadConfig)
}

// printEndpoints prints the address of each service, and the location of the devnet's files.
func (d *Network) printEndpoints() {
	urls := d.urls()
	if d.cfg.APIPort == 0 {
		d.events.page(urls[0] + "/")
	}
	for i, s := range d.operators[:d.cfg.Operators] {
		role := ""
		if s.cfg.Storage.Archive {
			role = ", archive (never prunes)"
		}
		d.events.emit("endpoint", map[string]any{"operator": s.name, "api": urls[i], "p2p": s.socket,
			"archive": s.cfg.Storage.Archive}, "%s: API %s, p2p %s%s", s.name, urls[i], s.socket, role)
	}
	if d.builderAddress != "" {
		api := "http://" + d.builderAddress
		d.events.emit("builder", map[string]any{"api": api}, "builder: API %s; post bundles to %s%s", api, api,
			builders.PathBundles)
	}
	d.events.emit("files", map[string]any{"dir": d.dir, "deployment": d.path("deployment.json"),
		"aggregator": d.aggregatorURL},
		"files are in %s: deployment.json has the contract addresses, and keys/ has funded accounts; "+
			"aggregator health: %s/healthz", d.dir, d.aggregatorURL)
}

// run starts all programs and the scenario. It returns when ctx is canceled, a program fails, or the scenario has
// finished.
func (d *Network) run(ctx context.Context, stop context.CancelFunc) error {
	if !d.cfg.JSON {
		daemon.UseTextLogs()
	}
	programs, err := d.programs(ctx)
	if err != nil {
		return err
	}
	urls := d.urls()
	d.nodes = make([]*client.Client, len(urls))
	for i, u := range urls {
		if d.nodes[i], err = client.New([]string{u},
			client.WithHTTP(httpx.NewClient(httpx.ClientOptions{Direct: true, IdleConns: 64}))); err != nil {
			return err
		}
	}
	d.printEndpoints()
	start, err := registry.LoadStart(ctx, d.chain, d.deployment, registry.RecordFile(d.path("deployment.json")))
	if err != nil {
		return err
	}
	first, err := start.Committee(0)
	if err != nil {
		return err
	}
	if d.params = start.Params; d.cfg.Flood && d.params.MaxPayload != floodMaxPayload {
		return fmt.Errorf("the network in %s was created without --flood; use a new --data-dir", d.dir)
	}
	d.tables = client.NewChain(start.Domain, start.Params, first)
	group, ctx := errgroup.WithContext(ctx)
	d.running = map[string]*runningProgram{}
	group.Go(func() error {
		defer stop()
		if err := d.launchAll(ctx, group, programs); err != nil {
			return err
		}
		return d.runScenarios(ctx, group)
	})
	err = group.Wait()
	if d.done && errors.Is(err, context.Canceled) {
		return nil
	}
	return err
}
