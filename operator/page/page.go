// Package page serves the explorer, which is the web page at the root of a node's API (docs/running/explorer.md).
//
// It is one document without a framework, a build step or a request to anybody but the node: the files of the directory
// parts are joined once, at the first request, without their indentation and comments. It asks nothing but the API that
// everybody has (docs/openapi.yaml). The Content-Security-Policy names the hashes of the two inline parts and lets
// nothing else run; requests go to the node alone, by relative paths, so that a proxy may serve it under any directory.
//
// What others wrote (transactions, operators' names, faults) becomes text nodes and nothing else; with Trusted Types
// the browser refuses the rest.
//
// The page is a single document without a framework or a build step. The files in the parts directory are concatenated
// on the first request. The page only uses the node's public API (docs/openapi.yaml), through relative paths, so a
// proxy can serve it under any prefix. Its Content-Security-Policy allows the inline script and style by their hashes.
//
// Untrusted input, such as transactions and operator names, is only ever inserted as text nodes. The policy also
// requires Trusted Types, so the browser rejects any attempt to insert markup.
package page

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"net/http"
	"strings"
	"sync"
)

//go:embed parts
var parts embed.FS

// scripts lists the explorer page's JavaScript files in the order in which they are concatenated. They share one scope.
var scripts = []string{"dom", "format", "node", "band", "plot", "table", "payload", "overview", "activity", "blocks",
	"rollup", "encryption", "transaction", "transactions", "namespaces", "account", "operators", "market", "evidence",
	"blob", "search", "views"}

// Page is the assembled document.
type Page struct {
	HTML   []byte
	Zipped []byte // HTML, compressed with gzip
	Policy string // Content-Security-Policy
	Tag    string // ETag
}

// Load assembles the page on the first call, and returns the same result afterward.
var Load = sync.OnceValues(load)

func load() (*Page, error) {
	frame, err := part("page.html")
	if err != nil {
		return nil, err
	}
	style, err := part("page.css")
	if err != nil {
		return nil, err
	}
	var script strings.Builder
	for _, name := range scripts {
		text, err := part(name + ".js")
		if err != nil {
			return nil, err
		}
		script.WriteString(text)
	}
	html := strings.Replace(frame, "</style>", style+"</style>", 1)
	html = strings.Replace(html, "</script>", script.String()+"</script>", 1)
	p := &Page{HTML: []byte(html), Policy: policy(style, script.String())}
	sum := sha256.Sum256(p.HTML)
	p.Tag = `"` + hex.EncodeToString(sum[:8]) + `"`
	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	if _, err := w.Write(p.HTML); err != nil {
		return nil, fmt.Errorf("compress the page: %w", err)
	}
	if err := w.Close(); err != nil {
		return nil, fmt.Errorf("compress the page: %w", err)
	}
	p.Zipped = zipped.Bytes()
	return p, nil
}

var spaceRemover = strings.NewReplacer(
	" => ", "=>", " = ", "=", " === ", "===", " !== ", "!==", " && ", "&&", " || ", "||",
	" ? ", "?", " : ", ":", ") {", "){", "if (", "if(", ", el(", ",el(", ", { ", ",{", " })", "})",
	"({ ", "({", ", [", ",[",
)

// part reads a file and removes indentation, empty lines, comments and the spaces around some operators. It does not
// parse the file, so a string literal must not span lines, or contain " // " or a pattern from spaceRemover.
func part(name string) (string, error) {
	text, err := parts.ReadFile("parts/" + name)
	if err != nil {
		return "", fmt.Errorf("read a part of the page: %w", err)
	}
	var out strings.Builder
	for line := range strings.Lines(string(text)) {
		line, _, _ = strings.Cut(strings.TrimSpace(line), " // ")
		if line == "" || strings.HasPrefix(line, "//") {
			continue
		}
		out.WriteString(spaceRemover.Replace(line))
		if !strings.ContainsAny(line[len(line)-1:], "{([,;") { // a line break after these characters is insignificant
			out.WriteByte('\n')
		}
	}
	return out.String(), nil
}

// policy returns a Content-Security-Policy that only allows the given style and script.
func policy(style, script string) string {
	return strings.Join([]string{
		"default-src 'none'", "script-src " + source(script), "style-src " + source(style), "connect-src 'self'",
		"img-src data:", "base-uri 'none'", "form-action 'none'", "frame-ancestors 'none'",
		"require-trusted-types-for 'script'", "trusted-types 'none'",
	}, "; ")
}

func source(text string) string {
	sum := sha256.Sum256([]byte(text))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

// ServeHTTP serves the page. The page only changes with the binary, so browsers revalidate it by its ETag.
func (p *Page) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("Content-Security-Policy", p.Policy)
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cross-Origin-Opener-Policy", "same-origin")
	h.Set("Cache-Control", "no-cache")
	h.Set("Vary", "Accept-Encoding")
	h.Set("ETag", p.Tag)
	if strings.Contains(r.Header.Get("If-None-Match"), p.Tag) {
		w.WriteHeader(http.StatusNotModified)
		return
	}
	h.Set("Content-Type", "text/html; charset=utf-8")
	body := p.HTML
	if strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		h.Set("Content-Encoding", "gzip")
		body = p.Zipped
	}
	_, _ = w.Write(body) // the client may have disconnected
}
