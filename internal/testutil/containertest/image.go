//go:build linux

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
)

// imageFile returns the file that describes the image with this name.
func imageFile(name string) string {
	if !strings.Contains(name, ":") {
		name += ":latest"
	}
	return filepath.Join(os.Getenv("CONTAINERS_IMAGES"), name+".json")
}

// image returns a container with the defaults of an image.
func image(name string) (c container, err error) {
	if err := load(imageFile(name), &c); err != nil {
		return c, fmt.Errorf("the image %s has not been built: %w", name, err)
	}
	return c, nil
}

// builder executes a Dockerfile.
type builder struct {
	context string
	args    []string          // the build arguments, as NAME=VALUE
	stages  map[string]string // the root directory of each named stage
	stage   container
}

// build implements `docker build`. It does nothing if another machine has built the image.
func build(args []string) error {
	flags, rest, err := options(args, "--file", "--tag", "--build-arg")
	if err != nil {
		return err
	}
	if _, err := image(flags["--tag"][0]); err == nil {
		return nil
	}
	file := flags["--file"][0]
	b := &builder{stages: map[string]string{},
		args: append(flags["--build-arg"], "TARGETOS=linux", "TARGETARCH="+runtime.GOARCH)}
	if b.context, err = filterContext(rest[0], file+".dockerignore"); err != nil {
		return err
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	for line := range strings.Lines(strings.ReplaceAll(string(text), "\\\n", "")) {
		instruction, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		if err := b.execute(instruction, value); err != nil {
			return fmt.Errorf("%s %s: %w", instruction, value, err)
		}
	}
	for _, tag := range flags["--tag"] {
		err = errors.Join(err, save(imageFile(tag), b.stage))
	}
	return err
}

// filterContext copies the entries of dir that an ignore file lists as exceptions to "*".
func filterContext(dir, ignoreFile string) (string, error) {
	text, err := os.ReadFile(ignoreFile)
	if err != nil {
		return "", err
	}
	context, err := os.MkdirTemp(state(), "context")
	for line := range strings.Lines(string(text)) {
		if name, ok := strings.CutPrefix(strings.TrimSpace(line), "!"); ok && err == nil {
			err = host("env", "--chdir", dir, "cp", "--archive", "--parents", name, context)
		}
	}
	return context, err
}

func (b *builder) execute(instruction, value string) error {
	c := &b.stage
	switch instruction {
	case "", "#", "EXPOSE", "VOLUME":
	case "FROM":
		return b.from(strings.Fields(value))
	case "ARG":
		name, _, _ := strings.Cut(value, "=")
		for _, arg := range b.args {
			if strings.HasPrefix(arg, name+"=") {
				c.Env = append(c.Env, arg)
			}
		}
	case "WORKDIR":
		c.Workdir = value
		return os.MkdirAll(filepath.Join(c.Root, value), 0o755)
	case "COPY":
		return b.copy(strings.Fields(value))
	case "RUN":
		step := *c
		step.Args = []string{"/bin/sh", "-c", value}
		process, err := step.command(c.Root)
		if err != nil {
			return err
		}
		return process.Run()
	case "USER":
		c.User = value
	case "HEALTHCHECK":
		_, command, _ := strings.Cut(value, "CMD ")
		return json.Unmarshal([]byte(command), &c.Health)
	case "ENTRYPOINT":
		return json.Unmarshal([]byte(value), &c.Entrypoint)
	case "CMD":
		return json.Unmarshal([]byte(value), &c.Args)
	default:
		return errors.New("not implemented")
	}
	return nil
}

// from starts a stage. The host's programs and Go caches take the place of every base image except scratch.
func (b *builder) from(words []string) error {
	root, err := os.MkdirTemp(os.Getenv("CONTAINERS_IMAGES"), "stage")
	if err != nil {
		return err
	}
	b.stage, b.stages[words[len(words)-1]] = container{Root: root}, root
	if words[0] != "scratch" {
		b.stage.Env, b.stage.Mounts = []string{"GOPROXY=off", "PATH=" + os.Getenv("PATH")}, []mount{{Target: "/tmp"}}
		dirs := []string{"/bin", "/etc", "/lib", "/lib64", "/usr"}
		for _, name := range []string{"GOROOT", "GOCACHE", "GOMODCACHE"} {
			b.stage.Env, dirs = append(b.stage.Env, name+"="+os.Getenv(name)), append(dirs, os.Getenv(name))
		}
		for _, dir := range dirs {
			if _, err := os.Stat(dir); err == nil {
				b.stage.Mounts = append(b.stage.Mounts, mount{dir, dir, dir != os.Getenv("GOCACHE")})
			}
		}
	}
	return os.Chmod(root, 0o755)
}

func (b *builder) copy(words []string) error {
	from, owner := b.context, "0:0"
	for ; strings.HasPrefix(words[0], "--"); words = words[1:] {
		switch name, value, _ := strings.Cut(words[0], "="); name {
		case "--from":
			from = b.stages[value]
		case "--chown":
			owner = value
		default:
			return errors.New("not implemented")
		}
	}
	target := words[len(words)-1]
	if !filepath.IsAbs(target) {
		target = filepath.Join(b.stage.Workdir, target)
	}
	target = filepath.Join(b.stage.Root, target)
	err := os.MkdirAll(target, 0o755)
	for _, source := range words[:len(words)-1] {
		source = filepath.Join(from, source)
		if info, err := os.Stat(source); err == nil && info.IsDir() {
			source += "/." // Docker copies the contents of a directory.
		}
		err = errors.Join(err, host("cp", "--archive", source, target))
	}
	return errors.Join(err, host("chown", "--recursive", owner, target))
}
