package doccheck_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/doccheck"
)

// Metrics are read from the source, because a running program omits a labeled metric until it has a value.

type metric struct {
	name, kind, help string
	labels           []string
}

// scope holds the arguments of one call to a function that creates a metric, by parameter name.
type scope map[string][]ast.Expr

// texts returns the constant strings that an expression consists of.
func (s scope) texts(e ast.Expr) (out []string) {
	switch e := e.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(e.Value)
		return []string{text}
	case *ast.BinaryExpr:
		return []string{s.text(e.X) + s.text(e.Y)}
	case *ast.Ident:
		for _, argument := range s[e.Name] {
			out = append(out, scope{}.texts(argument)...)
		}
	case *ast.CompositeLit:
		for _, element := range e.Elts {
			out = append(out, s.texts(element)...)
		}
	}
	return out
}

func (s scope) text(e ast.Expr) string { return strings.Join(s.texts(e), "") }

// definition returns the metric that a node defines, if it is a call to prometheus.NewDesc or an options literal.
func (s scope) definition(node, parent ast.Node) (m metric, ok bool) {
	if call, ok := node.(*ast.CallExpr); ok && types.ExprString(call.Fun) == "prometheus.NewDesc" {
		m = metric{s.text(call.Args[0]), "gauge", s.text(call.Args[1]), s.texts(call.Args[2])}
		if strings.HasSuffix(m.name, "_total") {
			m.kind = "counter"
		}
		return m, true
	}
	options, ok := node.(*ast.CompositeLit)
	if !ok || options.Type == nil {
		return m, false
	}
	kind, fromPrometheus := strings.CutPrefix(types.ExprString(options.Type), "prometheus.")
	if kind, ok = strings.CutSuffix(kind, "Opts"); !ok || !fromPrometheus {
		return m, false
	}
	fields := map[string]string{}
	for _, element := range options.Elts {
		field := element.(*ast.KeyValueExpr)
		fields[types.ExprString(field.Key)] = s.text(field.Value)
	}
	m = metric{kind: strings.ToLower(kind), help: fields["Help"]}
	if fields["Name"] != "" {
		m.name = strings.Join(strings.Fields(fields["Namespace"]+" "+fields["Subsystem"]+" "+fields["Name"]), "_")
	}
	if call, ok := parent.(*ast.CallExpr); ok && strings.HasSuffix(types.ExprString(call.Fun), "Vec") {
		m.labels = s.texts(call.Args[1])
	}
	return m, true
}

// callsOf finds the innermost named function in a stack of syntax nodes, and returns the arguments of each call to it.
func callsOf(stack []ast.Node) (scopes []scope) {
	var name string
	var parameters []*ast.Field
	searched := stack[0]
	for i, node := range stack {
		if f, ok := node.(*ast.FuncDecl); ok {
			name, parameters = f.Name.Name, f.Type.Params.List
		} else if f, ok := node.(*ast.FuncLit); ok {
			if assignment, ok := stack[i-1].(*ast.AssignStmt); ok {
				name, parameters, searched = types.ExprString(assignment.Lhs[0]), f.Type.Params.List, stack[i-2]
			}
		}
	}
	ast.Inspect(searched, func(node ast.Node) bool {
		if call, ok := node.(*ast.CallExpr); ok && types.ExprString(call.Fun) == name {
			s, arguments := scope{}, call.Args
			for _, p := range parameters {
				for _, id := range p.Names {
					count := 1
					if _, variadic := p.Type.(*ast.Ellipsis); variadic {
						count = len(arguments)
					}
					s[id.Name], arguments = arguments[:count], arguments[count:]
				}
			}
			scopes = append(scopes, s)
		}
		return true
	})
	return scopes
}

func metricsIn(t *testing.T, name, source string) (found []metric) {
	file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	ast.PreorderStack(file, nil, func(node ast.Node, stack []ast.Node) bool {
		if len(stack) == 0 {
			return true
		}
		parent := stack[len(stack)-1]
		m, ok := scope{}.definition(node, parent)
		if !ok {
			return true
		}
		scopes := []scope{{}}
		if m.name == "" || m.help == "" {
			if calls := callsOf(stack); len(calls) > 0 {
				scopes = calls
			}
		}
		for _, s := range scopes {
			if m, _ = s.definition(node, parent); m.name == "" || m.help == "" {
				t.Errorf("%s: a metric needs string literals as its name and help, but has %+v", name, m)
			}
			found = append(found, m)
		}
		return true
	})
	return found
}

// programOf names the programs that export the metrics of a package.
func programOf(dir string) string {
	for _, p := range [][2]string{
		{"operator/cocoa", "Cocoa relay"}, {"operator/builders", "Builder"}, {"operator/api", "Operator and full node"},
		{"operator", "Operator"}, {"aggregator", "Aggregator"}, {"slashing", "Slasher"}, {"node", "Full node"},
		{"rollup", "Rollup node"}, {"internal/eth/evmnode", "Rollup node"}, {"internal/app/altda", "Alt-DA server"},
		{"internal/app/bridge", "Attester"}, {"avs/poster", "Services that send transactions"},
		{"internal/app/buyer", "Rollup node, preconfer and alt-DA server"},
	} {
		if strings.HasPrefix(dir, p[0]) {
			return p[1]
		}
	}
	return "All services"
}

func TestMetricsReferenceIsCurrent(t *testing.T) {
	sections := map[string][]string{}
	for _, name := range filesWith(t, ".go") {
		source := read(t, name)
		if strings.HasSuffix(name, "_test.go") || !strings.Contains(source, "client_golang/prometheus") {
			continue
		}
		for _, m := range metricsIn(t, name, source) {
			if len(m.labels) > 0 {
				m.kind += ", by `" + strings.Join(m.labels, "`, `") + "`"
			}
			program := programOf(path.Dir(name))
			if strings.HasPrefix(m.name, "espresso_preconfer_") { // The preconfer shares the rollup node's package.
				program = "Preconfer"
			}
			sections[program] = append(sections[program],
				doccheck.ListItem(fmt.Sprintf("`%s` (%s): %s", m.name, m.kind, m.help)))
		}
	}
	page := doccheck.Generated + "# Metrics\n\nEach service serves these Prometheus metrics at `/metrics`. " +
		"[Monitoring](../running/monitoring.md) explains how to collect them.\n"
	for _, program := range slices.Sorted(maps.Keys(sections)) {
		slices.Sort(sections[program])
		page += "\n## " + program + "\n\n" + strings.Join(sections[program], "")
	}
	doccheck.Compare(t, "../../../docs/reference/metrics.md", page)

	// The list of released metrics was recorded from real Prometheus registries. Comparing the page with it shows
	// whether parsing the source has missed a metric.
	for line := range strings.Lines(read(t, "compat/offered/metrics.txt")) {
		if entry, ok := strings.CutSuffix(line, ": metric\n"); ok {
			if name := strings.Fields(entry)[1]; !strings.Contains(page, "`"+name+"`") {
				t.Errorf("the reference lacks the metric %s", name)
			}
		}
	}
}
