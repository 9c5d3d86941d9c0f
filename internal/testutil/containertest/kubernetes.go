//go:build linux

package main

import (
	"bytes"
	"encoding/base64"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"
)

func helm(args []string) error {
	return dispatch(args, map[string]func([]string) error{
		"install":   install,
		"upgrade":   install,
		"uninstall": func([]string) error { return stop() },
	})
}

func kubectl(args []string) error {
	pod := func(name string) string { return state("pods", strings.TrimPrefix(name, "pod/")) }
	return dispatch(args, map[string]func([]string) error{
		"create secret generic": createSecret,
		"wait --for=condition=Initialized": func(args []string) error {
			return host("test", "-e", filepath.Join(pod(args[len(args)-1]), "initialized"))
		},
		"logs": func(args []string) error { // POD --container NAME
			text, err := os.ReadFile(filepath.Join(pod(args[0]), args[2]+".log"))
			_, writeErr := os.Stdout.Write(text)
			return errors.Join(err, writeErr)
		},
		"exec": func(args []string) error { // POD -- COMMAND
			if _, err := os.Stat(pod(args[0])); err != nil {
				return err
			}
			return execute(args[2:])
		},
		"delete pvc": func(args []string) error { return host("rm", "--recursive", state("volumes", args[0])) },
	})
}

// createSecret stores the files of the Secret that the real kubectl would create. It contacts no server.
func createSecret(args []string) error {
	text, err := output("kubectl", slices.Concat([]string{"create", "secret", "generic"}, args,
		[]string{"--kubeconfig", os.DevNull, "--dry-run=client", "--output=yaml"})...)
	if err != nil {
		return err
	}
	var secret object
	if err := yaml.Unmarshal(text, &secret); err != nil {
		return err
	}
	for name, encoded := range secret.Data {
		content, err := base64.StdEncoding.DecodeString(encoded)
		if err != nil {
			return err
		}
		secret.Data[name] = string(content)
	}
	return save(state("Secret-"+secret.Metadata.Name), secret.Data)
}

// object holds the fields of the chart's objects that affect a container.
type object struct {
	Kind     string
	Metadata struct{ Name string }
	Data     map[string]string
	Spec     struct {
		Ports    []servicePort
		Template struct{ Spec podSpec }
		Claims   []object `yaml:"volumeClaimTemplates"`
	}
}

type servicePort struct {
	Name   string
	Port   int
	Target string `yaml:"targetPort"`
}

// install renders a chart, and starts the pod of its StatefulSet. Like the real helm, it succeeds if the pod fails.
func install(args []string) error {
	text, err := output("helm", append([]string{"template"}, args...)...)
	if err != nil {
		return err
	}
	var p pod
	for documents := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var o object
		if err := documents.Decode(&o); errors.Is(err, io.EOF) {
			return p.start()
		} else if err != nil {
			return err
		}
		switch o.Kind {
		case "ConfigMap":
			if err := save(state("ConfigMap-"+o.Metadata.Name), o.Data); err != nil {
				return err
			}
		case "Service":
			p.services = append(p.services, o)
		case "StatefulSet":
			p.name, p.spec, p.claims = o.Metadata.Name+"-0", o.Spec.Template.Spec, o.Spec.Claims
		}
	}
}
