//go:build linux

package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// container describes a process and its file system.
type container struct {
	Root       string // the image's files
	Entrypoint []string
	Args       []string
	Env        []string
	User       string // UID:GID
	Workdir    string
	ReadOnly   bool
	Mounts     []mount
	Health     []string // the command that checks the container's health
	Ports      []int    // the ports that are published
}

// mount is a bind mount, or a tmpfs if Source is empty.
type mount struct {
	Source, Target string
	ReadOnly       bool
}

func quote(words ...string) string {
	var quoted []string
	for _, word := range words {
		quoted = append(quoted, "'"+strings.ReplaceAll(word, "'", `'\''`)+"'")
	}
	return strings.Join(quoted, " ")
}

// script returns the shell command that mounts m below root. As in Docker, the source must exist.
func (m mount) script(root string) (string, error) {
	target := filepath.Join(root, m.Target)
	if m.Source == "" {
		return quote("mount", "-t", "tmpfs", "tmpfs", target), os.MkdirAll(target, 0o755)
	}
	info, err := os.Stat(m.Source)
	if err != nil {
		return "", fmt.Errorf("mount %s: %w", m.Target, err)
	}
	if info.IsDir() {
		err = os.MkdirAll(target, 0o755)
	} else if err = os.MkdirAll(filepath.Dir(target), 0o755); err == nil {
		err = os.WriteFile(target, nil, 0o644)
	}
	script := quote("mount", "--rbind", m.Source, target)
	if m.ReadOnly {
		script += "\n" + quote("mount", "-o", "remount,bind,ro", target)
	}
	return script, err
}

// command returns the container's first process, which gets its own mount and process namespaces. It changes the files
// in root.
func (c container) command(root string) (*exec.Cmd, error) {
	lines := []string{"mount --make-rprivate /", quote("mount", "--bind", root, root)}
	for _, m := range append(slices.Clone(c.Mounts), mount{Source: os.DevNull, Target: os.DevNull}) {
		line, err := m.script(root)
		if err != nil {
			return nil, err
		}
		lines = append(lines, line)
	}
	proc := filepath.Join(root, "proc")
	lines = append(lines, quote("mkdir", "-p", proc), quote("mount", "-t", "proc", "proc", proc))
	if c.ReadOnly {
		lines = append(lines, quote("mount", "-o", "remount,bind,ro", root))
	}
	unshare, err := exec.LookPath("unshare")
	if err != nil {
		return nil, err
	}
	uid, gid, _ := strings.Cut(cmp.Or(c.User, "0:0"), ":")
	lines = append(lines, "exec "+quote(slices.Concat(
		[]string{"nsenter", "--net=" + os.Getenv("CONTAINERS_NETNS"), "setpriv", "--no-new-privs", "env", "-i"}, c.Env,
		[]string{unshare, "--root", root, "--wd", cmp.Or(c.Workdir, "/"), "--setgid", gid, "--setuid", uid, "--"},
		c.Entrypoint, c.Args)...))
	process := exec.Command("sh", "-ec", strings.Join(lines, "\n"))
	process.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNS | syscall.CLONE_NEWPID}
	process.Stdout, process.Stderr = os.Stdout, os.Stderr
	return process, nil
}

// create returns the container's first process, with a new copy of the image's files.
func (c container) create() (*exec.Cmd, error) {
	dir, err := os.MkdirTemp(state(), "container")
	if err != nil {
		return nil, err
	}
	root := filepath.Join(dir, "root")
	if err := host("cp", "--archive", "--link", c.Root, root); err != nil {
		return nil, err
	}
	return c.command(root)
}

// run runs the container until it exits.
func (c container) run() error {
	process, err := c.create()
	if err != nil {
		return err
	}
	return process.Run()
}

// operator is the machine's running container.
type operator struct {
	container
	PID int
}

// start replaces the machine's running container. Its output goes to the file operator.log.
func (c container) start() error {
	if err := stop(); err != nil {
		return err
	}
	process, err := c.create()
	if err != nil {
		return err
	}
	log, err := lockLog()
	if err != nil {
		return err
	}
	process.Stdout, process.Stderr = log, log
	if err := errors.Join(process.Start(), log.Close()); err != nil {
		return err
	}
	return save(state("operator.json"), operator{c, process.Process.Pid})
}

// lockLog opens the log of the running container. That container inherits the lock, so the call waits until the
// previous one has exited.
func lockLog() (*os.File, error) {
	log, err := os.OpenFile(state("operator.log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return nil, err
	}
	return log, syscall.Flock(int(log.Fd()), syscall.LOCK_EX)
}

// stop sends SIGTERM to the running container, if there is one, and waits until it has exited.
func stop() error {
	var o operator
	if err := load(state("operator.json"), &o); errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	if err := syscall.Kill(o.PID, syscall.SIGTERM); err != nil {
		return err
	}
	log, err := lockLog()
	if err != nil {
		return err
	}
	return errors.Join(log.Close(), os.Remove(state("operator.json")))
}

// execute runs a command with the settings of the running container.
func execute(command []string) error {
	var o operator
	if err := load(state("operator.json"), &o); err != nil {
		return err
	}
	o.Entrypoint, o.Args = nil, command
	return o.run()
}

// probe prints the published ports of the running container, and runs its health check.
func probe([]string) error {
	var o operator
	if err := load(state("operator.json"), &o); err != nil {
		return err
	}
	slices.Sort(o.Ports)
	if _, err := fmt.Fprintln(os.Stdout, "ports", o.Ports); err != nil {
		return err
	}
	return execute(o.Health)
}

func save(file string, v any) error {
	text, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return os.WriteFile(file, text, 0o644)
}

func load(file string, v any) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, v)
}
