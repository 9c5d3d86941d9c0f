package configfile

import (
	"errors"
	"fmt"
	"math"
	"math/big"
	"reflect"
	"regexp"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/espresso-avs/espresso/internal/configfile/parse"
)

var (
	leadingZero = regexp.MustCompile(`^[-+]?0[0-9_]+$`)
	// thousands matches ambiguous numbers such as 1.500, which means 1500 in many countries. A fraction is rarely
	// written with three digits and a trailing zero.
	thousands = regexp.MustCompile(`^[-+]?[1-9][0-9]{0,2}\.[0-9]{2}0[a-zµ]*$`)
	variable  = regexp.MustCompile(`\$\{[A-Za-z_][^}]*\}|^\$[A-Z_]+(/|$)`)
	// Errors only repeat values that look like a number with a unit, because other values may be secrets.
	printable = regexp.MustCompile(`^[-+]?[0-9.][0-9.,_' ]{0,24}[A-Za-z%]{0,8}$`)
)

// checkScalar returns an error if the value cannot be stored in the type, or would not mean what its author intended.
// It rewrites a duration in the form that the YAML library reads.
func checkScalar(n *yaml.Node, t reflect.Type) error {
	if err := parse.Checksum(strings.TrimSpace(n.Value)); err != nil {
		return err
	}
	out := reflect.New(t).Elem()
	if t.Kind() == reflect.String {
		return checkString(n.Value)
	}
	isInteger := out.CanInt() || out.CanUint()
	if isInteger || out.CanFloat() {
		switch {
		case leadingZero.MatchString(n.Value):
			return fmt.Errorf("%.24s is ambiguous, because YAML reads a number with a leading zero as octal; "+
				"write it without leading zeros or thousands separators", n.Value)
		case thousands.MatchString(n.Value):
			return fmt.Errorf("%s is ambiguous, because the dot may be a thousands separator; "+
				"write it without separators, or without trailing zeros", n.Value)
		}
	}
	if d, err := parse.Duration(n.Value); err == nil && t == reflect.TypeFor[time.Duration]() {
		n.SetString(d.String())
	}
	err := n.Decode(out.Addr().Interface())
	switch {
	case err != nil && n.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle) != 0 && decodesUnquoted(n, t):
		return fmt.Errorf("expected %s; remove the quotes", expected(t))
	case err != nil,
		isInteger && n.ShortTag() == "!!float" && !equalsExactly(n.Value, out),
		out.CanFloat() && (math.IsNaN(out.Float()) || math.IsInf(out.Float(), 0)):
		if printable.MatchString(n.Value) {
			return fmt.Errorf("expected %s, found %s", expected(t), n.Value)
		}
		return fmt.Errorf("expected %s", expected(t))
	}
	return nil
}

func decodesUnquoted(n *yaml.Node, t reflect.Type) bool {
	plain := yaml.Node{Kind: yaml.ScalarNode, Value: n.Value}
	return !isNull(&plain) && plain.Decode(reflect.New(t).Interface()) == nil
}

// equalsExactly reports whether a number such as 1e6 was stored in an integer without rounding.
func equalsExactly(text string, integer reflect.Value) bool {
	written, ok := new(big.Rat).SetString(strings.ReplaceAll(text, "_", ""))
	if integer.CanInt() {
		return ok && written.Cmp(new(big.Rat).SetInt64(integer.Int())) == 0
	}
	return ok && written.Cmp(new(big.Rat).SetUint64(integer.Uint())) == 0
}

// checkString rejects text that a shell or a word processor would give a different meaning.
func checkString(text string) error {
	switch {
	case strings.HasPrefix(text, "~/"):
		return errors.New("~ is not expanded to the home directory; write the full path " +
			"(or ./~/ for a directory named ~ next to this file)")
	case variable.MatchString(text):
		return errors.New("environment variables are not expanded; write the value itself")
	case strings.IndexAny(text, "‘“„") == 0:
		return errors.New(`the value is in typographic quotes; use straight quotes (")`)
	}
	return nil
}
