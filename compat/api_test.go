package compat_test

import (
	"go/constant"
	"go/types"
	"reflect"
	"strings"

	"github.com/espresso-avs/espresso/compat"
)

// api collects the exported names of packages, with their types.
type api struct {
	entries []compat.Entry
	values  []compat.Entry // The values of the constants whose entries only have their type.
}

func (a *api) add(name, meaning string, also ...string) {
	a.entries = append(a.entries, compat.Entry{Name: name, Meaning: meaning, Also: also})
}

func (a *api) pkg(p *types.Package) {
	scope := p.Scope()
	for _, name := range scope.Names() {
		if o := scope.Lookup(name); o.Exported() {
			a.object(place(p)+"."+name, o)
		}
	}
}

func (a *api) object(name string, o types.Object) {
	switch o := o.(type) {
	case *types.Func:
		a.add(name, text(o.Type()))
	case *types.Var: // A function may be replaced by a variable that holds it.
		a.add(name, "var "+text(o.Type()), text(o.Type()))
	case *types.Const:
		a.constant(name, o)
	case *types.TypeName:
		a.typ(name, o.Type())
	}
}

// constant records a constant's type, together with the value of a string or an enumeration, which can never change.
// Other numbers and constants such as types.ProtocolLatest are limits, defaults and versions. Their values are recorded
// separately, because changedConstants can allow a change.
func (a *api) constant(name string, c *types.Const) {
	kind := "const " + text(c.Type())
	exact := kind + " " + c.Val().ExactString()
	named, ok := types.Unalias(c.Type()).(*types.Named)
	enumeration := ok && ours(named.Obj().Pkg()) && !strings.HasSuffix(c.Name(), "Latest")
	if c.Val().Kind() == constant.String || enumeration {
		a.add(name, exact)
	} else {
		a.add(name, kind, exact)
		a.values = append(a.values, compat.Entry{Name: name, Meaning: c.Val().ExactString()})
	}
}

// typ records a type with its fields and methods. An alias gets those of the aliased type, under its own name.
func (a *api) typ(name string, t types.Type) {
	t = types.Unalias(t)
	switch u := t.Underlying().(type) {
	case *types.Struct:
		a.add(name, "type struct")
		a.comparison(name, u)
		a.fields(name, u)
	case *types.Interface:
		a.add(name, "type interface")
		a.face(name, u)
		return
	default:
		a.add(name, "type "+text(u))
	}
	a.methods(name, t)
}

// comparison records that users can compare a struct with == or use it as a map key. Any new field can prevent that,
// even an unexported one.
func (a *api) comparison(name string, s *types.Struct) {
	e := compat.Entry{Name: name + ", as an operand of ==", Meaning: "comparable",
		Advice: "put each new slice, map or function behind a pointer, also in the types of its fields"}
	if !types.Comparable(s) {
		e.Meaning, e.Beyond = "not comparable", true
	}
	a.entries = append(a.entries, e)
}

func (a *api) fields(name string, s *types.Struct) {
	for i := range s.NumFields() {
		f := s.Field(i)
		if !f.Exported() {
			if inner, ok := f.Type().Underlying().(*types.Struct); ok && f.Embedded() {
				a.fields(name, inner) // Its exported fields are promoted.
			}
			continue
		}
		meaning := "field " + text(f.Type())
		nameless, _ := f.Type().(*types.Struct)
		switch {
		case f.Embedded():
			meaning = "embedded " + text(f.Type())
		// Record the fields of an anonymous struct one by one, so that adding a field to it stays compatible.
		case nameless != nil:
			meaning = "field struct"
			a.comparison(name+"."+f.Name(), nameless)
			a.fields(name+"."+f.Name(), nameless)
		}
		for _, form := range []string{"json", "yaml"} {
			if tag, ok := reflect.StructTag(s.Tag(i)).Lookup(form); ok {
				meaning += " " + form + ":" + tag
			}
		}
		a.add(name+"."+f.Name(), meaning)
		// If the interface type is not exported, its methods are all that users see.
		n, ok := types.Unalias(f.Type()).(*types.Named)
		if !ok || n.Obj().Exported() || !ours(n.Obj().Pkg()) {
			continue
		}
		if hidden, ok := n.Underlying().(*types.Interface); ok {
			a.face(name+"."+f.Name(), hidden)
		}
	}
}

// methods records a type's methods, including promoted ones. A value method also satisfies a recorded pointer method.
func (a *api) methods(name string, t types.Type) {
	byValue := types.NewMethodSet(t)
	all := types.NewMethodSet(types.NewPointer(t))
	for i := range all.Len() {
		m := all.At(i)
		if !m.Obj().Exported() {
			continue
		}
		form := text(m.Obj().Type())
		if byValue.Lookup(m.Obj().Pkg(), m.Obj().Name()) != nil {
			a.add(name+"."+m.Obj().Name(), "method "+form, "method of the pointer "+form)
		} else {
			a.add(name+"."+m.Obj().Name(), "method of the pointer "+form)
		}
	}
}

// face records an interface's methods. If other modules can implement the interface, it also records the complete
// method set as one entry, because adding a method would break those implementations.
func (a *api) face(name string, t *types.Interface) {
	var names []string
	others := true
	for m := range t.Methods() {
		names = append(names, m.Name())
		others = others && m.Exported()
		if m.Exported() {
			a.add(name+"."+m.Name(), "method "+text(m.Type()))
		}
	}
	if others && len(names) > 0 {
		a.entries = append(a.entries, compat.Entry{Name: name + ", which users implement", Meaning: strings.Join(names,
			" "),
			Advice: "put a new method into an interface of its own, and discover it with a type assertion"})
	}
}
