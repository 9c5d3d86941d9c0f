package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"
)

// suggestion is a command line that a text shows to the user.
type suggestion struct {
	words []string // The words after "espresso".
	// inline is set for a command in a sentence, which may only be a reference to a command or to one of its flags.
	inline bool
}

// userTexts returns the text that users can see in each file: the manual, the web page, the sample configurations, and
// the strings of Go programs, which include all help and errors.
func userTexts(t *testing.T) map[string]string {
	t.Helper()
	// The changelog and the ADRs describe the past. The generated pages repeat the help and the sample configurations.
	skipped := []string{"node_modules", "testdata", "bin", "dist", "bindings", "compat", "adr", "CHANGELOG.md"}
	root, texts := os.DirFS("../.."), map[string]string{}
	err := fs.WalkDir(root, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || path == "." {
			return err
		}
		skip := slices.Contains(skipped, entry.Name()) || entry.Name()[0] == '.' || path == "docs/reference"
		if skip && entry.IsDir() {
			return fs.SkipDir
		}
		kinds := []string{".go", ".md", ".js", ".ts", ".html", ".yaml", ".yml", ".txt"}
		if skip || entry.IsDir() || !slices.Contains(kinds, filepath.Ext(path)) || strings.HasSuffix(path, "_test.go") {
			return nil
		}
		raw, err := fs.ReadFile(root, path)
		texts[path] = string(raw)
		if err == nil && filepath.Ext(path) == ".go" {
			texts[path], err = goStrings(path, raw)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return texts
}

// goStrings returns the strings in a Go file, each on new lines.
func goStrings(path string, source []byte) (string, error) {
	file, err := parser.ParseFile(token.NewFileSet(), path, source, parser.SkipObjectResolution)
	if err != nil {
		return "", err
	}
	var all []string
	seen := map[ast.Node]bool{}
	ast.Inspect(file, func(n ast.Node) bool {
		if !seen[n] {
			if text := concatenation(n, seen); text != "$VALUE" {
				all = append(all, text)
			}
		}
		return true
	})
	return strings.Join(all, "\n"), nil
}

// concatenation returns the value of a sum of strings, with a placeholder for each part that is not a literal.
func concatenation(n ast.Node, seen map[ast.Node]bool) string {
	switch n := n.(type) {
	case *ast.BinaryExpr:
		if n.Op == token.ADD {
			seen[n.X], seen[n.Y] = true, true
			return concatenation(n.X, seen) + concatenation(n.Y, seen)
		}
	case *ast.BasicLit:
		if text, err := strconv.Unquote(n.Value); err == nil {
			return text
		}
	}
	return "$VALUE"
}

var (
	binaryName   = regexp.MustCompile("(?m)(^[ \t#$]*|[ (`'\"])(?:bin/|\\./|go run \\./cmd/)?espresso\\s+[a-z\"-]")
	continuation = regexp.MustCompile(`\\\n[ #]*`)
	lineBreak    = regexp.MustCompile(`\n *(#|//)?`)
	substitution = regexp.MustCompile(`\$\(\([^()]*\)\)|\$\([^()]*\)|\{\{.*?\}\}`)
	shellArray   = regexp.MustCompile(`"\$\{(\w+)\[@\]\}"`)
	shellWord    = regexp.MustCompile(`(?:"[^"]*"|'[^']*'|\S)+`)
	shellControl = regexp.MustCompile(`^([|&#>]|2>|<$|<<)`)
)

// notCommands follow the word "espresso" in the name of a PostgreSQL session and in a signature's domain.
var notCommands = []string{"node (writing)", "cocoa relay"}

// findSuggestions returns the command lines in a text. A command ends at its closing quote, or else with its line.
func findSuggestions(app *cli.App, text string) (found []suggestion) {
	text = continuation.ReplaceAllString(text, " ")
	for _, at := range binaryName.FindAllStringSubmatchIndex(text, -1) {
		before, end := text[at[2]:at[3]], "\n"
		quoted := strings.ContainsAny(before, "`'\"")
		if quoted {
			end = before
		} else if strings.Contains(text[at[3]:at[1]], "\n") {
			continue
		}
		line, _, _ := strings.Cut(text[at[1]-1:], end)
		if slices.Contains(notCommands, line) {
			continue
		}
		words := shellWords(expandArrays(lineBreak.ReplaceAllString(line, " "), text[:at[0]]))
		// In the middle of a line, the word can also be prose, as in "the espresso binary".
		startsLine := at[2] == 0 || text[at[2]-1] == '\n'
		if len(words) > 0 && (quoted || startsLine || app.Command(words[0]) != nil) {
			found = append(found, suggestion{words: words, inline: quoted || !startsLine})
		}
	}
	return found
}

// expandArrays replaces each shell array in a line with its last definition in the text above.
func expandArrays(line, above string) string {
	return shellArray.ReplaceAllStringFunc(line, func(use string) string {
		start := shellArray.FindStringSubmatch(use)[1] + "=("
		at := strings.LastIndex(above, start)
		if at < 0 {
			return "--undefined-array"
		}
		definition, _, _ := strings.Cut(substitution.ReplaceAllLiteralString(above[at+len(start):], "$VALUE"), ")")
		return expandArrays(definition, above[:at])
	})
}

// shellWords splits the first command of a line. In a synopsis, it takes the optional parts and the first alternative.
func shellWords(line string) (words []string) {
	for _, word := range shellWord.FindAllString(substitution.ReplaceAllLiteralString(line, "$VALUE"), -1) {
		if shellControl.MatchString(word) {
			break
		}
		words = append(words, strings.Trim(word, "`\"'()[];"))
		if strings.HasSuffix(word, ";") || strings.HasSuffix(word, ")") {
			break
		}
	}
	return words
}
