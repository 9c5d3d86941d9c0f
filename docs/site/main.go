// Command site builds the manual into a searchable static site in dist/site, with mdBook and mdbook-mermaid. It fails
// if the site has a broken link. `make site` runs it in the root of the repository.
//
// The pages keep their paths in the repository, and the navigation is read from docs/README.md. The manual therefore
// needs no second table of contents, and no syntax that only a generator understands.
package main

import (
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
)

func main() {
	log.SetFlags(0)
	if err := build("dist/site"); err != nil {
		log.Fatal(err)
	}
	log.Print("the site starts at dist/site/index.html")
}

func build(output string) error {
	output, err := filepath.Abs(output)
	if err != nil {
		return err
	}
	files, err := bookFiles(os.DirFS("."))
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "espresso-site")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	for name, content := range files {
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(name, []byte(content), 0o644); err != nil {
			return err
		}
	}
	for _, command := range []*exec.Cmd{
		exec.Command("mdbook-mermaid", "install", dir),
		exec.Command("mdbook", "build", "--dest-dir", output, dir),
	} {
		command.Env, command.Stderr = append(os.Environ(), "RUST_LOG=warn"), os.Stderr
		if err := command.Run(); err != nil {
			return fmt.Errorf("run %s: %w", command, err)
		}
	}
	return checkLinks(os.DirFS(output))
}
