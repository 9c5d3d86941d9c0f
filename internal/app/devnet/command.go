package devnet

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/devl1"
)

// participant is an account that acts through the commands of this binary.
type participant struct {
	devl1.Account
	name               string
	keystore, password string // paths
	// busy is held while one of the participant's commands runs, because they share a transaction journal.
	busy *sync.Mutex
}

// hostCommands is held while a command runs in this process, because the command-line library is not safe for
// concurrent use.
var hostCommands sync.Mutex

// newParticipant stores an account's key in dir, unless it is already there.
func (d *Network) newParticipant(name, dir string, account int) (p *participant, err error) {
	p = &participant{Account: d.l1.Account(account), name: name, busy: new(sync.Mutex)}
	p.keystore, p.password, err = d.keyFiles(dir, "account", account)
	return p, err
}

// keyFlags returns the flags with which a command signs with the participant's account, followed by more.
func (p *participant) keyFlags(more ...string) []string {
	return append([]string{"--ecdsa-keystore", p.keystore, "--ecdsa-password-file", p.password}, more...)
}

// sendAs runs a command that sends transactions to the devnet's Ethereum from a participant's account.
func (d *Network) sendAs(ctx context.Context, p *participant, result any, args ...string) error {
	return d.runAs(ctx, p, result, args, p.keyFlags(append([]string{"--broadcast"}, d.l1Flags()...)...))
}

// l1Flags returns the flags with which a command finds the devnet's contracts.
func (d *Network) l1Flags() []string {
	return []string{"--rpc", d.l1.HTTP(), "--deployment", d.path("deployment.json")}
}

// runAs runs `espresso ARGS FLAGS --json` for a participant, and decodes the output into result unless that is nil.
// With --processes, the command is a separate process. The devnet's text output omits flags.
func (d *Network) runAs(ctx context.Context, p *participant, result any, args, flags []string) error {
	p.busy.Lock()
	defer p.busy.Unlock()
	all := slices.Concat(args, flags, []string{"--json"})
	fields := map[string]any{"participant": p.name, "args": all}
	started := func() { d.events.emit("command", fields, "%s runs: espresso %s …", p.name, abbreviate(args)) }
	var out bytes.Buffer
	var err error
	if d.cfg.Processes {
		err = runProcess(ctx, &out, "", all, func(pid int) {
			fields["pid"] = pid
			started()
		})
	} else {
		hostCommands.Lock()
		started()
		err = d.host.Command(ctx, &out, all...)
		hostCommands.Unlock()
	}
	if err == nil && result != nil {
		err = json.Unmarshal(out.Bytes(), result)
	}
	if err != nil {
		return fmt.Errorf("%s: espresso %s: %w", p.name, commandName(args), err)
	}
	return nil
}

// commandName returns the words of a command line that come before its flags.
func commandName(args []string) string {
	name, _, _ := strings.Cut(commandLine(args), " --")
	return name
}

// binaryOrSelf returns binary, or the path of this binary if it is empty.
func binaryOrSelf(binary string) (string, error) {
	if binary != "" {
		return binary, nil
	}
	self, err := os.Executable()
	if err != nil {
		return "", fmt.Errorf("find the espresso binary: %w", err)
	}
	return self, nil
}

// runProcess runs binary, or this binary if that is empty, until it exits. If it fails, the error contains its standard
// error.
func runProcess(ctx context.Context, out io.Writer, binary string, args []string, started func(pid int)) error {
	binary, err := binaryOrSelf(binary)
	if err != nil {
		return err
	}
	var messages bytes.Buffer
	cmd := exec.CommandContext(ctx, binary, args...)
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = out, &messages, newProcessGroup()
	if err := cmd.Start(); err != nil {
		return err
	}
	started(cmd.Process.Pid)
	if err := cmd.Wait(); ctx.Err() != nil {
		return ctx.Err()
	} else if err != nil {
		return fmt.Errorf("%w: %s", err, strings.TrimSpace(messages.String()))
	}
	return nil
}

// abbreviate returns a command line in which hexadecimal values that are longer than a hash are cut off.
func abbreviate(args []string) string {
	const longest, kept = 2 + 2*common.HashLength, 10
	short := slices.Clone(args)
	for i, arg := range short {
		if strings.HasPrefix(arg, "0x") && len(arg) > longest {
			short[i] = arg[:kept] + "…"
		}
	}
	return commandLine(short)
}
