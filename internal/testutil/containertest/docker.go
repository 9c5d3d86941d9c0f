//go:build linux

package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

func docker(args []string) error {
	return dispatch(args, map[string]func([]string) error{
		"build":                     build,
		"run --rm":                  dockerRun,
		"create --name":             create,
		"cp":                        copyOut,
		"rm --volumes":              func(args []string) error { return os.Remove(state(args[0] + ".json")) },
		"compose run --rm operator": composeRun,
		"compose up -d":             composeUp,
		"compose exec operator":     execute,
		"compose stop":              func([]string) error { return stop() },
		"compose down --volumes":    composeDown,
	})
}

func dockerRun(args []string) error {
	flags, rest, err := options(args, "--user", "--volume", "--workdir", "--env")
	if err != nil {
		return err
	}
	c, err := image(rest[0])
	if err != nil {
		return err
	}
	c.Args, c.Env = rest[1:], flags["--env"]
	c.User = cmp.Or(strings.Join(flags["--user"], ""), c.User)
	c.Workdir = cmp.Or(strings.Join(flags["--workdir"], ""), c.Workdir)
	for _, volume := range flags["--volume"] {
		source, target, _ := strings.Cut(volume, ":")
		c.Mounts = append(c.Mounts, mount{Source: source, Target: target})
	}
	return c.run()
}

// create implements `docker create --name NAME IMAGE`.
func create(args []string) error {
	c, err := image(args[1])
	if err != nil {
		return err
	}
	return save(state(args[0]+".json"), c)
}

// copyOut implements `docker cp NAME:PATH TARGET`.
func copyOut(args []string) error {
	name, path, _ := strings.Cut(args[0], ":")
	var c container
	if err := load(state(name+".json"), &c); err != nil {
		return err
	}
	return host("cp", "--recursive", filepath.Join(c.Root, path), args[1])
}

func composeRun(args []string) error {
	c, err := composeOperator()
	if err != nil {
		return err
	}
	c.Args = args
	return c.run()
}

// composeUp starts only the operator, because the images of the other services are not available.
func composeUp([]string) error {
	c, err := composeOperator()
	if err != nil {
		return err
	}
	return c.start()
}

func composeDown([]string) error { return errors.Join(stop(), os.RemoveAll(state("volumes"))) }

// composeFile is the output of `docker-compose config`.
type composeFile struct {
	Secrets  map[string]struct{ File string }
	Services map[string]struct {
		Image, User         string
		Command, Entrypoint []string
		Environment         map[string]string
		ReadOnly            bool `json:"read_only"`
		Tmpfs               []string
		Ports               []struct{ Target int }
		Secrets             []struct{ Source, Target string }
		Volumes             []struct {
			Type, Source, Target string
			ReadOnly             bool `json:"read_only"`
		}
	}
}

// composeOperator returns the service "operator" of the Compose file in the working directory.
func composeOperator() (c container, err error) {
	text, err := output("docker-compose", "config", "--format", "json")
	if err != nil {
		return c, err
	}
	var file composeFile
	if err := json.Unmarshal(text, &file); err != nil {
		return c, err
	}
	s := file.Services["operator"]
	if c, err = image(s.Image); err != nil {
		return c, err
	}
	c.override(s.Entrypoint, s.Command)
	c.User, c.ReadOnly = cmp.Or(s.User, c.User), s.ReadOnly
	for name, value := range s.Environment {
		c.Env = append(c.Env, name+"="+value)
	}
	for _, port := range s.Ports {
		c.Ports = append(c.Ports, port.Target)
	}
	for _, target := range s.Tmpfs {
		c.Mounts = append(c.Mounts, mount{Target: target})
	}
	for _, secret := range s.Secrets { // Compose mounts each file with its owner and mode.
		c.Mounts = append(c.Mounts, mount{file.Secrets[secret.Source].File, secret.Target, true})
	}
	for _, v := range s.Volumes {
		if v.Type == "volume" {
			v.Source = state("volumes", v.Source)
			err = errors.Join(err, createVolume(v.Source, filepath.Join(c.Root, v.Target)))
		}
		c.Mounts = append(c.Mounts, mount{v.Source, v.Target, v.ReadOnly})
	}
	return c, err
}

// override replaces the image's command. A new entry point also removes the image's arguments.
func (c *container) override(entrypoint, args []string) {
	if entrypoint != nil {
		c.Entrypoint, c.Args = entrypoint, nil
	}
	if args != nil {
		c.Args = args
	}
}

// createVolume creates a named volume if it is missing. It gets the contents and the owner of the image's directory.
func createVolume(dir, inImage string) error {
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return errors.Join(os.MkdirAll(filepath.Dir(dir), 0o755), host("cp", "--archive", inImage, dir))
}
