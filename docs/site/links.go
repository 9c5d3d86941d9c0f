package main

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strings"
)

// relativeLink matches the target of a link, an image, a script or a style sheet, unless it is on another site.
var relativeLink = regexp.MustCompile(`<(?:a|img|script|link)\b[^>]* (?:href|src)="([^":]*)"`)

// checkLinks returns an error for each link to a file or an anchor that the site does not have. It reads the finished
// HTML, because mdBook can derive a different anchor from a heading than a repository's web view does.
func checkLinks(site fs.FS) error {
	files := map[string]string{}
	var pages []string
	err := fs.WalkDir(site, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		if path.Ext(name) == ".html" {
			pages = append(pages, name)
		}
		content, err := fs.ReadFile(site, name)
		files[name] = string(content)
		return err
	})
	errs := []error{err}
	for _, page := range pages {
		for _, link := range relativeLink.FindAllStringSubmatch(files[page], -1) {
			file, anchor, _ := strings.Cut(link[1], "#")
			target := page
			if file != "" {
				target = path.Join(path.Dir(page), file)
			}
			if content, ok := files[target]; !ok || anchor != "" && !strings.Contains(content, ` id="`+anchor+`"`) {
				errs = append(errs, fmt.Errorf("broken link in %s: %s", page, link[1]))
			}
		}
	}
	return errors.Join(errs...)
}
