package main

import (
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/internal/configfile/parse"
)

// checkInput makes a command check its flags with package parse before anything reads them. A flag's type, or the
// placeholder in its usage, selects the check.
func checkInput(command *cli.Command) {
	command.Flags = slices.Clone(command.Flags) // Commands may share a list.
	for i, f := range command.Flags {
		if d, ok := f.(*cli.DurationFlag); ok {
			command.Flags[i] = &durationFlag{*d}
		}
	}
	next := command.Before
	command.Before = func(c *cli.Context) error {
		if err := withJSONError(checkFlags)(c); err != nil || next == nil {
			return err
		}
		return next(c)
	}
}

// checkFlags reports every invalid value, and expands the paths.
func checkFlags(c *cli.Context) error {
	errs := []error{checkIntegers(c)}
	for _, f := range c.Command.Flags {
		name := f.Names()[0]
		if check := textCheckOf(f); check != nil && c.IsSet(name) {
			if err := check.apply(c, name, repeats(f)); err != nil {
				errs = append(errs, fmt.Errorf("--%s: %w", name, err))
			}
		}
	}
	return errors.Join(errs...)
}

// checkIntegers checks the numbers as they were typed, because the library reads a leading zero as octal.
func checkIntegers(c *cli.Context) (err error) {
	lineage := c.Lineage()
	if len(lineage) < 2 || lineage[1].Command == nil { // The root has no such flags.
		return nil
	}
	given := givenValues(c.Command, lineage[1].Args().Tail())
	for _, f := range c.Command.Flags {
		if !takesIntegers(f) {
			continue
		}
		name := f.Names()[0]
		for _, text := range given[name] {
			numbers := []string{text}
			if repeats(f) {
				numbers = strings.Split(text, ",")
			}
			for _, number := range numbers {
				if _, invalid := parse.Integer(strings.TrimSpace(number)); invalid != nil {
					err = errors.Join(err, fmt.Errorf("--%s: %w", name, invalid))
				}
			}
		}
	}
	return err
}

func takesIntegers(f cli.Flag) bool {
	switch f.(type) {
	case *cli.IntFlag, *cli.Int64Flag, *cli.UintFlag, *cli.Uint64Flag, *cli.Uint64SliceFlag:
		return true
	}
	return false
}

// textCheck checks one value of a flag, and returns the text that the command should use.
type textCheck func(text string) (string, error)

// textCheckOf returns the check of a flag that takes text, or nil if the command itself parses that text.
func textCheckOf(f cli.Flag) textCheck {
	switch f.(type) {
	case *cli.PathFlag:
		return parse.Path
	case *cli.StringFlag, *cli.StringSliceFlag:
	default:
		return nil
	}
	doc, _ := f.(cli.DocGenerationFlag) // Both types implement it.
	switch name, kind := f.Names()[0], valueName(doc); {
	case kind == "FILE" || kind == "DIR" || kind == "PROGRAM":
		return parse.Path
	case kind == "ADDRESS":
		return trimmed(func(text string) error { return errorOf(parse.Address(text)) })
	case kind == "ADDRESS=ETH":
		return trimmed(checkBalance)
	case kind == "DURATION":
		return trimmed(func(text string) error { return errorOf(parse.Duration(strings.ToLower(text))) })
	case name == "partner":
		return trimmed(func(text string) error {
			_, _, err := parsePartner(text)
			return err
		})
	case kind == "RIGHT": // A name, or ADDRESS:SELECTOR.
		return trimmed(func(text string) error { return parse.Checksum(strings.Split(text, ":")[0]) })
	case kind == "HOST:PORT" && name == "socket":
		return trimmed(checkSocketSyntax)
	case kind == "HOST:PORT" && name == "p2p-listen":
		return trimmed(parse.Socket)
	case kind == "HOST:PORT":
		return trimmed(parse.HostPort)
	case name == "uri" || strings.HasSuffix(name, "-uri"):
		return trimmed(parse.PublicURI)
	}
	return nil
}

func checkSocketSyntax(text string) error {
	if text == enroll.NoSocket {
		return nil
	}
	return parse.Socket(text)
}

func errorOf[T any](_ T, err error) error { return err }

func checkBalance(text string) error {
	account, _, found := strings.Cut(text, "=")
	if !found {
		return errors.New("expected ADDRESS=ETH")
	}
	return errorOf(parse.Address(account))
}

func trimmed(check func(string) error) textCheck {
	return func(text string) (string, error) {
		text = strings.TrimSpace(text)
		return text, check(text)
	}
}

// apply checks the values of a flag, and replaces them with the results. It skips an empty value, whose meaning depends
// on the command.
func (check textCheck) apply(c *cli.Context, name string, isList bool) (err error) {
	given := []string{c.String(name)}
	if isList {
		given = c.StringSlice(name)
	}
	values := slices.Clone(given)
	for i, text := range given {
		if text == "" {
			continue
		}
		if values[i], err = check(text); err != nil {
			return err
		}
	}
	switch {
	case slices.Equal(values, given):
		return nil
	case isList:
		return c.Set(name, cli.NewStringSlice(values...).Serialize())
	default:
		return c.Set(name, values[0])
	}
}

// durationFlag is a cli.DurationFlag that also accepts days.
type durationFlag struct{ cli.DurationFlag }

// Apply implements cli.Flag.
func (f *durationFlag) Apply(set *flag.FlagSet) error {
	if err := f.DurationFlag.Apply(set); err != nil {
		return err
	}
	for _, name := range f.Names() {
		value := durationValue(f.Value)
		set.Lookup(name).Value = &value
	}
	return nil
}

// durationValue implements flag.Getter.
type durationValue time.Duration

func (d *durationValue) String() string { return time.Duration(*d).String() }
func (d *durationValue) Get() any       { return time.Duration(*d) }

func (d *durationValue) Set(text string) error {
	parsed, err := parse.Duration(text)
	*d = durationValue(parsed)
	return err
}
