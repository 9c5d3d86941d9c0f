package doccheck_test

import (
	"go/scanner"
	"go/token"
	"path"
	"regexp"
	"strings"
	"testing"
)

var (
	word      = regexp.MustCompile(`\w+`)
	mixedCase = regexp.MustCompile(`^[A-Za-z][a-z0-9]+[A-Z][A-Za-z0-9]*[a-z][A-Za-z0-9]*$`)
	fileName  = regexp.MustCompile(`(?:^|[\s(` + "`" + `])([\w./-]*[a-zA-Z0-9]\.(?:go|sol|md))\b`)
	testName  = regexp.MustCompile(`\b(?:Test|Benchmark|Fuzz)[A-Z]\w+`)
	lineNote  = regexp.MustCompile(`(?m)(?:^|\s)//.*$`)
)

// split separates a source file into its code and its comments.
func split(name, source string) (code, comments string) {
	if !strings.HasSuffix(name, ".go") {
		return lineNote.ReplaceAllString(source, ""), strings.Join(lineNote.FindAllString(source, -1), "\n")
	}
	var s scanner.Scanner
	var codeText, commentText strings.Builder
	s.Init(token.NewFileSet().AddFile(name, -1, len(source)), []byte(source), nil, scanner.ScanComments)
	for _, kind, text := s.Scan(); kind != token.EOF; _, kind, text = s.Scan() {
		if kind == token.COMMENT {
			commentText.WriteString(text + "\n")
		} else {
			codeText.WriteString(text + " ")
		}
	}
	return codeText.String(), commentText.String()
}

// sources returns every word that occurs in code, and the comments of each handwritten file.
func sources(t *testing.T) (words map[string]bool, comments map[string]string) {
	words, comments = map[string]bool{}, map[string]string{}
	for _, name := range filesWith(t, ".go", ".sol", ".ts", ".js", ".yml", ".yaml", "external_names.txt") {
		code, notes := split(name, read(t, name))
		for _, w := range word.FindAllString(code, -1) {
			words[w] = true
		}
		if !strings.HasPrefix(name, "contracts/bindings/") && !strings.Contains(path.Ext(name), "ml") {
			comments[name] = notes
		}
	}
	return words, comments
}

// A word in mixed case is taken to be an identifier. Names from other projects are in testdata/external_names.txt.
func TestCommentsNameOnlyExistingIdentifiers(t *testing.T) {
	words, comments := sources(t)
	for name, text := range comments {
		for _, w := range word.FindAllString(text, -1) {
			if mixedCase.MatchString(w) && !words[w] && !words[strings.TrimSuffix(w, "s")] {
				t.Errorf("%s: a comment mentions %s, which does not exist", name, w)
			}
		}
	}
}

func TestCommentsAndDocsNameOnlyExistingFiles(t *testing.T) {
	_, texts := sources(t)
	for _, name := range filesWith(t, ".md", ".yml", ".yaml") {
		texts[name] = read(t, name)
	}
	known := "/" + strings.Join(filesWith(t), "\n/") + "\n/" +
		strings.ReplaceAll(read(t, "internal/testutil/doccheck/testdata/external_names.txt"), "\n", "\n/")
	for name, text := range texts {
		for _, match := range fileName.FindAllStringSubmatch(text, -1) {
			if !path.IsAbs(match[1]) && !strings.Contains(known, "/"+strings.TrimLeft(match[1], "./")+"\n") {
				t.Errorf("%s mentions the file %s, which does not exist", name, match[1])
			}
		}
	}
}

// A page may give the beginning of a test's name, because go test -run accepts that.
func TestDocsNameOnlyExistingTests(t *testing.T) {
	var code strings.Builder
	for _, name := range filesWith(t, "_test.go") {
		code.WriteString(" " + strings.Join(testName.FindAllString(read(t, name), -1), " "))
	}
	for _, page := range filesWith(t, ".md", ".sh", "Makefile", ".ci/scenarios") {
		for _, name := range testName.FindAllString(read(t, page), -1) {
			if !strings.Contains(code.String(), " "+name) {
				t.Errorf("%s mentions %s, which does not exist", page, name)
			}
		}
	}
}
