package main

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/compat"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// explained returns the descriptions of the reason codes whose packages provide them. The other codes are described by
// the comment on their constant.
func explained() map[string]string {
	out := map[string]string{}
	for _, r := range append(verify.Reasons(), evidence.Reasons()...) {
		out[string(r.Reason)] = r.Sentence
	}
	for _, r := range availability.Reasons() {
		out[string(r.Reason)] = r.Sentence
	}
	return out
}

// docs/reference/reasons.md is generated from the constants in the code. Each code must be unique and have a
// description.
func TestReasonsDocument(t *testing.T) {
	sentences, seen := explained(), map[string]string{}
	var doc bytes.Buffer
	doc.WriteString(
		"# Reason codes\n" +
			"One constant in the code, used in logs, metric labels and answers. Made by `make reasons`.\n")
	for _, group := range []struct{ dir, who string }{
		{"core/verify", "Messages, certificates and blocks (metric `consensus_refused_total`)"},
		{"operator/availability", "Shares and payloads (metric `consensus_refused_total`)"},
		{"operator/p2p", "Connections between operators (metrics `espresso_p2p_…`)"},
		{"operator/vault", "The signing authority: a bug, lost state, or two nodes with one key; stop and look"},
		{"core/mempool", "Submitted transactions"},
		{"core/mempool/batch", "Batches of transactions between operators"},
		{"operator/cocoa", "Cocoa relays"},
		{"client/schema", "Answers of the API"},
		{"operator/progress", "Health checks and the faults of a node's status"},
		{"slashing/evidence", "Evidence"},
	} {
		fmt.Fprintf(&doc, "\n## %s\n", group.who)
		for _, c := range reasonConstants(t, filepath.Join("..", "..", group.dir)) {
			if sentences[c.code] == "" {
				sentences[c.code] = c.comment
			}
			if sentences[c.code] == "" {
				t.Errorf("%s: %s has no sentence: write one behind the constant", group.dir, c.code)
			}
			if other, twice := seen[c.code]; twice {
				t.Errorf("%s stands in %s and in %s", c.code, other, group.dir)
			}
			seen[c.code] = group.dir
			doc.WriteString(listItem("`" + c.code + "`: " + sentences[c.code]))
		}
	}
	path := filepath.Join("..", "..", "docs", "reference", "reasons.md")
	if compat.Updating() {
		if err := os.WriteFile(path, doc.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if have, err := os.ReadFile(path); err != nil || !bytes.Equal(have, doc.Bytes()) {
		t.Fatalf("docs/reference/reasons.md is not what the code says (%v): run `make reasons`", err)
	}
}

// listItem formats text as a Markdown list item, wrapped at 120 columns.
func listItem(text string) string {
	out, line := "", "-"
	for word := range strings.FieldsSeq(text) {
		if len(line)+len(word) >= 120 {
			out, line = out+line+"\n", " "
		}
		line += " " + word
	}
	return out + line + "\n"
}

type reasonConstant struct{ code, comment string }

// reasonConstants returns the string constants in dir whose type is Reason or whose name starts with Reason.
func reasonConstants(t *testing.T, dir string) []reasonConstant {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no Go files in %s: %v", dir, err)
	}
	var out []reasonConstant
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		tree, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(tree, func(n ast.Node) bool {
			spec, ok := n.(*ast.ValueSpec)
			if !ok || len(spec.Names) != 1 || len(spec.Values) != 1 {
				return true
			}
			value, ok := spec.Values[0].(*ast.BasicLit)
			if !ok || value.Kind != token.STRING || !isReason(spec) {
				return true
			}
			code, err := strconv.Unquote(value.Value)
			if err != nil {
				t.Fatal(err)
			}
			text := spec.Comment.Text()
			if text == "" {
				text = spec.Doc.Text()
			}
			out = append(out, reasonConstant{code, strings.Join(strings.Fields(text), " ")})
			return true
		})
	}
	return out
}

func isReason(spec *ast.ValueSpec) bool {
	if sel, ok := spec.Type.(*ast.SelectorExpr); ok {
		return sel.Sel.Name == "Reason"
	}
	if id, ok := spec.Type.(*ast.Ident); ok {
		return id.Name == "Reason"
	}
	return spec.Type == nil && strings.HasPrefix(spec.Names[0].Name, "Reason")
}
