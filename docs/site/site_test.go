package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func file(content string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(content)} }

func smallManual() fstest.MapFS {
	return fstest.MapFS{
		"README.md":               file("[a](docs/README.md#start) [b](client) [c](http://a.test)\n```\n[d](e)\n```"),
		"client/doc.go":           file("package client"),
		"docs/README.md":          file("## Start\n| [Keys](start/keys.md) | |\n| [Decisions](adr/README.md) | |"),
		"docs/start/keys.md":      file(""),
		"docs/adr/README.md":      file("- [First](1.md)"),
		"docs/adr/1.md":           file(""),
		"docs/site/book.toml":     file(""),
		"docs/site/site.css":      file(""),
		"docs/site/redirects.txt": file("# A comment\ndocs/keys.md docs/start/keys.md\n"),
	}
}

func TestBookHasEveryPageOfTheManual(t *testing.T) {
	if _, err := bookFiles(os.DirFS("../..")); err != nil {
		t.Fatal(err)
	}
}

func TestBookHasNavigationSourcesAndRedirects(t *testing.T) {
	files, err := bookFiles(smallManual())
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{
		"src/SUMMARY.md": "# Start\n\n- [Keys](docs/start/keys.md)\n- [Decisions](docs/adr/README.md)\n  - [First]",
		"src/README.md":  "[a](docs/index.html#start) [b](client/doc.go.txt) [c](http://a.test)\n```\n[d](e)",
		"book.toml":      `"/docs/keys.md/index.html" = "../../docs/start/keys.html"`,

		"src/client/doc.go.txt": "package client",
	} {
		if !strings.Contains(files[name], want) {
			t.Errorf("%s is %q, which lacks %q", name, files[name], want)
		}
	}
}

func TestBookRejectsUnlistedPagesAndMissingTargets(t *testing.T) {
	for name, content := range map[string]string{
		"docs/start/lost.md":      "",
		"docs/start/keys.md":      "[a](lost.md)",
		"docs/site/redirects.txt": "docs/keys.md docs/start/lost.md",
	} {
		manual := smallManual()
		manual[name] = file(content)
		if _, err := bookFiles(manual); err == nil || !strings.Contains(err.Error(), "docs/start/lost.md") {
			t.Errorf("with a faulty %s, the error is %v", name, err)
		}
	}
}

func TestCheckLinksFindsMissingFilesAndAnchors(t *testing.T) {
	for html, broken := range map[string]bool{
		`<a href="../b.html#keys">`:    false,
		`<a href="https://a.example">`: false,
		`<a href="../b.html#key">`:     true,
		`<a class="x" href="#keys">`:   true,
		`<a href="b.html">`:            true,
		`<img src="plot.svg">`:         true,
	} {
		err := checkLinks(fstest.MapFS{"docs/a.html": file(html), "b.html": file(`<h2 id="keys">`)})
		if (err != nil) != broken {
			t.Errorf("%s: the error is %v", html, err)
		}
	}
}
