//go:build linux

// Containertest stands in for docker, helm and kubectl in `make containers-test`, because the test machines have no
// container runtime. It acts as the program whose name it was started with, and must run as root.
//
// It takes each container's command, user, variables and mounts from the Dockerfile, from `docker-compose config` or
// from `helm template`, and applies them with Linux namespaces. It fails on a command or an instruction that it does
// not implement. One machine runs one operator. These variables describe the machine:
//
//	CONTAINERS_STATE   the directory for its containers and volumes
//	CONTAINERS_IMAGES  the directory for images, which machines can share
//	CONTAINERS_NETNS   the file of the network namespace that its containers join
//	CONTAINERS_PATH    the PATH that has the real helm, kubectl and docker-compose
//
// Under its own name, it runs the health check that the image or the chart specifies.
package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

func main() {
	run := map[string]func([]string) error{"docker": docker, "helm": helm, "kubectl": kubectl, "containertest": probe}
	err := os.Setenv("PATH", os.Getenv("CONTAINERS_PATH"))
	if err == nil {
		err = run[filepath.Base(os.Args[0])](os.Args[1:])
	}
	if err == nil {
		return
	}
	fmt.Fprintln(os.Stderr, filepath.Base(os.Args[0])+":", err)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		os.Exit(exit.ExitCode())
	}
	os.Exit(125)
}

// state returns a path in the machine's directory.
func state(names ...string) string {
	return filepath.Join(os.Getenv("CONTAINERS_STATE"), filepath.Join(names...))
}

// output runs a program of the host, and returns its standard output.
func output(name string, args ...string) ([]byte, error) {
	c := exec.Command(name, args...)
	c.Stderr = os.Stderr
	out, err := c.Output()
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", name, strings.Join(args, " "), err)
	}
	return out, nil
}

// host runs a program of the host.
func host(name string, args ...string) error {
	_, err := output(name, args...)
	return err
}

// cut returns the arguments that follow the given words, and whether args begins with those words.
func cut(args []string, words string) ([]string, bool) {
	prefix := strings.Fields(words)
	if len(args) < len(prefix) || !slices.Equal(args[:len(prefix)], prefix) {
		return nil, false
	}
	return args[len(prefix):], true
}

// dispatch runs the command whose words begin args.
func dispatch(args []string, commands map[string]func([]string) error) error {
	for words, command := range commands {
		if rest, ok := cut(args, words); ok {
			return command(rest)
		}
	}
	return fmt.Errorf("not implemented: %s", strings.Join(args, " "))
}

// options splits off the leading options of the form "--name value". It returns an error for an unknown option.
func options(args []string, known ...string) (map[string][]string, []string, error) {
	found := map[string][]string{}
	for ; len(args) > 1 && strings.HasPrefix(args[0], "-"); args = args[2:] {
		if !slices.Contains(known, args[0]) {
			return nil, nil, fmt.Errorf("not implemented: option %s", args[0])
		}
		found[args[0]] = append(found[args[0]], args[1])
	}
	return found, args, nil
}
