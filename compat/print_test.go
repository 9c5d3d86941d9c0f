package compat_test

import (
	"fmt"
	"go/types"
	"strings"
)

const module = "github.com/espresso-avs/espresso"

// place returns a package's import path, without the module prefix for packages of this module.
func place(p *types.Package) string {
	// Other modules cannot name an internal package, so its folder is not part of the promise.
	if strings.HasPrefix(p.Path(), module+"/internal/") {
		return "internal/" + p.Name()
	}
	return strings.TrimPrefix(p.Path(), module+"/")
}

func ours(p *types.Package) bool { return p != nil && strings.HasPrefix(p.Path(), module) }

// text formats a type as a user of the API sees it. It resolves this module's aliases, and omits parameter names and
// unexported names. An alias from another module keeps its name, regardless of its definition there.
func text(t types.Type) string {
	if a, ok := t.(*types.Alias); ok && (a.Obj().Pkg() == nil || ours(a.Obj().Pkg())) {
		return text(a.Rhs())
	}
	switch t := t.(type) {
	case *types.Named:
		return named(t)
	case *types.Pointer:
		return "*" + text(t.Elem())
	case *types.Slice:
		return "[]" + text(t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), text(t.Elem()))
	case *types.Map:
		return "map[" + text(t.Key()) + "]" + text(t.Elem())
	case *types.Chan:
		arrows := []string{types.SendRecv: "chan ", types.SendOnly: "chan<- ", types.RecvOnly: "<-chan "}
		return arrows[t.Dir()] + text(t.Elem())
	case *types.Signature:
		return "func" + signature(t)
	case *types.Struct:
		var fields []string
		for f := range t.Fields() {
			fields = append(fields, f.Name()+" "+text(f.Type()))
		}
		return "struct{" + strings.Join(fields, "; ") + "}"
	case *types.Interface:
		return face(t)
	default: // Basic types, type parameters and their constraints.
		return types.TypeString(t, place)
	}
}

func named(t *types.Named) string {
	o := t.Obj()
	switch {
	case o.Pkg() == nil: // The predeclared type error.
		return o.Name()
	case !o.Exported() && ours(o.Pkg()):
		return "(unexported)"
	}
	var args []string
	for a := range t.TypeArgs().Types() {
		args = append(args, text(a))
	}
	out := place(o.Pkg()) + "." + o.Name()
	if len(args) > 0 {
		out += "[" + strings.Join(args, ", ") + "]"
	}
	return out
}

func face(t *types.Interface) string {
	if t.Empty() {
		return "any"
	}
	var methods []string
	for m := range t.Methods() {
		methods = append(methods, m.Name()+signature(m.Signature()))
	}
	if len(methods) == 0 || t.NumEmbeddeds() > 0 {
		return types.TypeString(t, place)
	}
	return "interface{" + strings.Join(methods, "; ") + "}"
}

func signature(s *types.Signature) string {
	var in, out []string
	for p := range s.Params().Variables() {
		in = append(in, text(p.Type()))
	}
	if s.Variadic() {
		in[len(in)-1] = "..." + strings.TrimPrefix(in[len(in)-1], "[]")
	}
	for p := range s.Results().Variables() {
		out = append(out, text(p.Type()))
	}
	parameters := "(" + strings.Join(in, ", ") + ")"
	switch len(out) {
	case 0:
		return parameters
	case 1:
		return parameters + " " + out[0]
	default:
		return parameters + " (" + strings.Join(out, ", ") + ")"
	}
}
