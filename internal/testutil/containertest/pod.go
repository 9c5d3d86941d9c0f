//go:build linux

package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

type podSpec struct {
	Security struct {
		User    int `yaml:"runAsUser"`
		Group   int `yaml:"runAsGroup"`
		FSGroup int `yaml:"fsGroup"`
	} `yaml:"securityContext"`
	Init       []containerSpec `yaml:"initContainers"`
	Containers []containerSpec
	Volumes    []struct {
		Name      string
		ConfigMap *struct{ Name string } `yaml:"configMap"`
		Secret    *struct {
			Name string      `yaml:"secretName"`
			Mode fs.FileMode `yaml:"defaultMode"`
		}
	}
}

type containerSpec struct {
	Name, Image   string
	Command, Args []string
	Env           []struct{ Name, Value string }
	Security      struct {
		ReadOnly bool `yaml:"readOnlyRootFilesystem"`
	} `yaml:"securityContext"`
	Mounts []struct {
		Name     string
		Path     string `yaml:"mountPath"`
		ReadOnly bool   `yaml:"readOnly"`
	} `yaml:"volumeMounts"`
	Ports []struct {
		Name string
		Port int `yaml:"containerPort"`
	}
	Readiness struct {
		Get struct{ Path, Port string } `yaml:"httpGet"`
	} `yaml:"readinessProbe"`
}

// pod is the first pod of a StatefulSet.
type pod struct {
	name     string
	spec     podSpec
	claims   []object
	services []object
	volumes  map[string]string // the directory of each volume
}

// start runs the init containers, and starts the main container if they succeed.
func (p *pod) start() error {
	dir := state("pods", p.name)
	if err := errors.Join(stop(), os.RemoveAll(dir), p.createVolumes(dir)); err != nil {
		return err
	}
	for _, spec := range p.spec.Init {
		c, err := p.container(spec)
		if err != nil {
			return err
		}
		process, err := c.create()
		if err != nil {
			return err
		}
		process.Stdout, process.Stderr = nil, nil
		log, failure := process.CombinedOutput()
		if err := os.WriteFile(filepath.Join(dir, spec.Name+".log"), log, 0o644); err != nil || failure != nil {
			return err
		}
	}
	c, err := p.container(p.spec.Containers[0])
	if err != nil {
		return err
	}
	return errors.Join(os.WriteFile(filepath.Join(dir, "initialized"), nil, 0o644), c.start())
}

// createVolumes creates the volumes as the kubelet does. They belong to root, and to the pod's fsGroup.
func (p *pod) createVolumes(dir string) (err error) {
	p.volumes = map[string]string{}
	create := func(name, path string) {
		p.volumes[name] = path
		err = errors.Join(err, os.MkdirAll(path, 0o755), os.Chown(path, 0, p.spec.Security.FSGroup),
			os.Chmod(path, 0o775|fs.ModeSetgid))
	}
	for _, claim := range p.claims {
		create(claim.Metadata.Name, state("volumes", claim.Metadata.Name+"-"+p.name))
	}
	for _, v := range p.spec.Volumes {
		create(v.Name, filepath.Join(dir, v.Name))
		if v.ConfigMap != nil {
			err = errors.Join(err, project("ConfigMap-"+v.ConfigMap.Name, p.volumes[v.Name], 0o644))
		} else if v.Secret != nil {
			err = errors.Join(err, project("Secret-"+v.Secret.Name, p.volumes[v.Name], v.Secret.Mode))
		}
	}
	return err
}

// project writes the files of a ConfigMap or a Secret. As in Kubernetes, each name is a symbolic link into ..data.
func project(source, dir string, mode fs.FileMode) error {
	var files map[string]string
	err := errors.Join(load(state(source), &files), os.Mkdir(filepath.Join(dir, "..data"), 0o755))
	for name, content := range files {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, "..data", name), []byte(content), mode),
			os.Symlink(filepath.Join("..data", name), filepath.Join(dir, name)))
	}
	return err
}

func (p *pod) container(spec containerSpec) (container, error) {
	c, err := image(spec.Image)
	c.override(spec.Command, spec.Args)
	c.User, c.ReadOnly = fmt.Sprint(p.spec.Security.User, ":", p.spec.Security.Group), spec.Security.ReadOnly
	for _, m := range spec.Mounts {
		c.Mounts = append(c.Mounts, mount{p.volumes[m.Name], m.Path, m.ReadOnly})
	}
	ports := map[string]int{}
	for _, port := range spec.Ports {
		ports[port.Name] = port.Port
	}
	for _, service := range p.services {
		port := service.Spec.Ports[0]
		c.Ports = append(c.Ports, ports[port.Target])
		c.Env = append(c.Env, serviceLinks(service.Metadata.Name, port)...)
	}
	for _, variable := range spec.Env {
		c.Env = append(c.Env, variable.Name+"="+variable.Value)
	}
	get := spec.Readiness.Get
	url := fmt.Sprint("http://127.0.0.1:", ports[get.Port], get.Path)
	c.Health = []string{"/usr/bin/espresso", "health", "--url", url}
	return c, err
}

// serviceLinks returns the variables that Kubernetes sets for a Service. The chart turns them off, but a pod from a
// different chart can have them.
func serviceLinks(service string, p servicePort) (variables []string) {
	const ip = "127.0.0.1"
	port, url := fmt.Sprint(p.Port), fmt.Sprint("tcp://", ip, ":", p.Port)
	tcp := "PORT_" + port + "_TCP"
	for name, value := range map[string]string{
		"SERVICE_HOST": ip, "SERVICE_PORT": port, "SERVICE_PORT_" + p.Name: port,
		"PORT": url, tcp: url, tcp + "_PROTO": "tcp", tcp + "_PORT": port, tcp + "_ADDR": ip,
	} {
		variables = append(variables, strings.ToUpper(strings.ReplaceAll(service, "-", "_")+"_"+name)+"="+value)
	}
	return variables
}
