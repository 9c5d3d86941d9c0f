package main

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

const contentsPage = "docs/README.md"

// indexPages list further pages, which the navigation shows below them.
var indexPages = []string{"docs/adr/README.md", "docs/reference/commands.md"}

var (
	// contentsEntry matches a heading, or a table row or list item that starts with a link to a page.
	contentsEntry = regexp.MustCompile(`(?m)^## (.*)|^[|-] \[(.*?)\]\(([^)]*\.md)\)`)
	// codeOrLink matches a code block, or the path of a relative link.
	codeOrLink = regexp.MustCompile("(?ms)^ *```.*?^ *```|" + `\]\([^)\s:#]+[)#]`)
)

// book collects the input of mdBook, and all errors that it finds in the manual.
type book struct {
	repository fs.FS
	pages      []string
	files      map[string]string
	errs       []error
}

// bookFiles returns the files of an mdBook project by path. It fails if a page in docs is missing from the table of
// contents, or if a link or a redirect leads to a missing file.
func bookFiles(repository fs.FS) (map[string]string, error) {
	b := &book{repository: repository, pages: []string{"README.md", contentsPage}, files: map[string]string{}}
	b.files["src/SUMMARY.md"] = "[Overview](README.md)\n[Contents](" + contentsPage + ")\n" + b.list(contentsPage, "")
	b.files["book.toml"] = b.read("docs/site/book.toml") + b.redirects()
	b.files["site.css"] = b.read("docs/site/site.css")
	// The plugin's own script fails, because it looks for the theme buttons of an older mdBook.
	b.files["mermaid-init.js"] = "mermaid.initialize({startOnLoad: true});\n"
	for _, page := range b.pages {
		b.files["src/"+page] = codeOrLink.ReplaceAllStringFunc(b.read(page), func(match string) string {
			if !strings.HasPrefix(match, "](") {
				return match
			}
			end := len(match) - 1
			return "](" + toRoot(page) + b.publish(path.Join(path.Dir(page), match[2:end])) + match[end:]
		})
	}
	err := fs.WalkDir(repository, "docs", func(name string, _ fs.DirEntry, err error) error {
		if path.Ext(name) == ".md" && !slices.Contains(b.pages, name) {
			b.errs = append(b.errs, fmt.Errorf("%s is missing from the table of contents in %s", name, contentsPage))
		}
		return err
	})
	return b.files, errors.Join(append(b.errs, err)...)
}

func (b *book) read(name string) string {
	content, err := fs.ReadFile(b.repository, name)
	if err != nil {
		b.errs = append(b.errs, err)
	}
	return string(content)
}

// list adds the pages that index lists to the book, and returns their entries in mdBook's navigation.
func (b *book) list(index, indent string) string {
	var summary strings.Builder
	for _, entry := range contentsEntry.FindAllStringSubmatch(b.read(index), -1) {
		heading, title, page := entry[1], entry[2], path.Join(path.Dir(index), entry[3])
		if heading == "" {
			b.pages = append(b.pages, page)
			fmt.Fprintf(&summary, "%s- [%s](%s)\n", indent, title, page)
		} else if index == contentsPage {
			fmt.Fprintf(&summary, "\n# %s\n\n", heading)
		}
		if slices.Contains(indexPages, page) {
			summary.WriteString(b.list(page, indent+"  "))
		}
	}
	return summary.String()
}

// publish returns the path on the site for a link's target. It copies a target that is not a page, so that the site
// needs no hosted repository. A source file gets the ending .txt, because browsers would otherwise download it.
func (b *book) publish(target string) string {
	if slices.Contains(b.pages, target) {
		return htmlPath(target)
	}
	if entries, err := fs.ReadDir(b.repository, target); err == nil {
		return b.publishDirectory(target, entries)
	}
	name := target
	if path.Dir(target) != "docs/images" {
		name += ".txt"
	}
	b.files["src/"+name] = b.read(target)
	return name
}

// publishDirectory returns the path of a directory's description, or of a list of its files if it has none.
func (b *book) publishDirectory(dir string, entries []fs.DirEntry) string {
	var names []string
	for _, entry := range entries {
		if slices.Contains([]string{"README.md", "doc.go"}, entry.Name()) {
			return b.publish(path.Join(dir, entry.Name()))
		}
		names = append(names, path.Join(dir, entry.Name()))
	}
	b.files["src/"+dir+".txt"] = strings.Join(names, "\n") + "\n"
	return dir + ".txt"
}

// redirects returns mdBook's settings for the pages that have moved. An old path works with both .html and .md.
func (b *book) redirects() string {
	settings := "\n[output.html.redirect]\n"
	for line := range strings.Lines(b.read("docs/site/redirects.txt")) {
		old, page, _ := strings.Cut(strings.TrimSpace(line), " ")
		if old == "#" {
			continue
		}
		for _, from := range []string{htmlPath(old), old + "/index.html"} {
			settings += fmt.Sprintf("%q = %q\n", "/"+from, toRoot(from)+b.publish(page))
		}
	}
	return settings
}

// htmlPath returns the file into which mdBook renders a page.
func htmlPath(page string) string {
	if path.Base(page) == "README.md" {
		return path.Join(path.Dir(page), "index.html")
	}
	return strings.TrimSuffix(page, ".md") + ".html"
}

// toRoot returns the relative path from a file to the root of the site, which can be hosted under any prefix.
func toRoot(file string) string { return strings.Repeat("../", strings.Count(file, "/")) }
