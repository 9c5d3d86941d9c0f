// Package parse checks the values that people type: addresses, numbers, durations, paths, sockets and URIs. Flags,
// prompts, environment variables and files all use it, so that a value means the same everywhere.
//
// An error only repeats a value whose form shows that it is not a secret.
package parse

import (
	"errors"
	"fmt"
	"math/big"
	"net/url"
	"os"
	"os/user"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/common"
)

// Address parses an Ethereum address, and rejects a wrong checksum.
func Address(text string) (common.Address, error) {
	if text = strings.TrimSpace(text); !common.IsHexAddress(text) {
		return common.Address{}, errors.New("the value is not a valid address: expected 0x and 40 hexadecimal digits")
	}
	return common.HexToAddress(text), Checksum(text)
}

// Checksum returns an error if text is an address in mixed case whose EIP-55 checksum is wrong. It accepts all other
// text. The error omits the right checksum, because copying that would only hide the typo.
func Checksum(text string) error {
	if !common.IsHexAddress(text) {
		return nil
	}
	digits := text[len(text)-2*common.AddressLength:]
	if digits == strings.ToLower(digits) || digits == strings.ToUpper(digits) ||
		digits == common.HexToAddress(text).Hex()[2:] {
		return nil
	}
	return fmt.Errorf("the address %s has an invalid checksum, so it probably contains a typo; copy it again from "+
		"its source", text)
}

// leadingZero matches the numbers that start with a zero, except for those up to 7, which are the same in octal.
var leadingZero = regexp.MustCompile(`^[-+]?0[0_]*([89]|[1-9][0-9_]+)$`)

// Integer parses a whole number in decimal, or with a prefix such as 0x. It rejects a leading zero, which Go would read
// as octal.
func Integer(text string) (*big.Int, error) {
	if leadingZero.MatchString(text) {
		return nil, fmt.Errorf("%.24s is ambiguous, because a leading zero can mean octal; write it without leading "+
			"zeros", text)
	}
	n, ok := new(big.Int).SetString(text, 0)
	if !ok {
		return nil, errors.New("the value is not a valid number: expected a whole number such as 1000 or 0x3e8")
	}
	return n, nil
}

// days matches a duration that starts with days, such as 7d, 1.5d or 1d12h.
var days = regexp.MustCompile(`^([0-9]*\.?[0-9]+)d([0-9.].*)?$`)

// Duration is like time.ParseDuration, and also accepts days of 24 hours.
func Duration(text string) (time.Duration, error) {
	text = strings.TrimSpace(text)
	if m := days.FindStringSubmatch(text); m != nil {
		n, _ := strconv.ParseFloat(m[1], 64) // A number that is too large becomes +Inf, which is rejected below.
		text = strconv.FormatFloat(24*n, 'f', 9, 64) + "h" + m[2]
	}
	d, err := time.ParseDuration(text)
	if err != nil {
		return 0, errors.New("expected " + DurationForm)
	}
	return d, nil
}

// DurationForm describes the values that Duration accepts.
const DurationForm = "a duration with a unit (ms, s, m, h or d), such as 30s, 1h30m or 7d"

// Path replaces a leading ~ or ~USER with that home directory, which a shell does not do in --flag=~/file or at a
// prompt. It keeps a path that exists as it is written, because data may have been stored there.
func Path(text string) (string, error) {
	first, _, _ := strings.Cut(text, "/")
	if _, err := os.Lstat(text); err == nil || !strings.HasPrefix(first, "~") {
		return text, nil
	}
	if first != "~" {
		if account, err := user.Lookup(first[1:]); err == nil {
			return account.HomeDir + text[len(first):], nil
		}
		return text, nil
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return "", fmt.Errorf("cannot expand ~: %w; write the full path", err)
	}
	return home + text[1:], nil
}

// PublicURI checks the location of a document that is published on Ethereum.
func PublicURI(text string) error {
	//nolint:forbidigo // The URI is published and never requested, so any scheme is allowed.
	if u, err := url.Parse(text); err != nil || u.Scheme == "" || u.Host == "" {
		return errors.New("the value is not a valid URL: expected the public https:// address of the document")
	}
	return nil
}
