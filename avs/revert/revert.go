package revert

import (
	"encoding/hex"
	"errors"
	"fmt"
	"math/big"
	"reflect"
	"strconv"
	"strings"

	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/common"
)

// Error is a decoded contract revert. Callers can obtain it with errors.As and branch on Name.
type Error struct {
	// Name is the name of the custom error. It is "Error" for a require statement with a reason string, "Panic" for a
	// failed assertion, and empty if the selector is unknown.
	Name     string
	Args     []any  // The error's arguments, as unpacked by the abi package.
	Sentence string // The message that explains the error and how to fix it.
	cause    error
}

// Error returns the custom error with its arguments, followed by the explanation.
func (e *Error) Error() string {
	if e.Name == "" {
		return e.Sentence
	}
	return e.Call() + ": " + e.Sentence
}

// Unwrap returns the original RPC error.
func (e *Error) Unwrap() error { return e.cause }

// Call formats the error in Solidity syntax, for example StakeBelowMinimum(0xab…, 31, 32).
func (e *Error) Call() string {
	shown := make([]string, len(e.Args))
	for i, a := range e.Args {
		shown[i] = formatArg(a)
	}
	return e.Name + "(" + strings.Join(shown, ", ") + ")"
}

// Is reports whether err is, or wraps, a revert with the custom error of the given name.
func Is(err error, name string) bool {
	var decoded *Error
	return errors.As(Explain(err), &decoded) && decoded.Name == name
}

// Explain returns an *Error if err carries revert data. If err is a well-known reason for an Ethereum node to reject a
// transaction, Explain wraps it with an explanation. Any other error, including nil, is returned unchanged.
func Explain(err error) error {
	var known *Error
	if err == nil || errors.As(err, &known) {
		return err
	}
	if data, ok := Data(err); ok && len(data) >= 4 {
		e := Decode(data)
		e.cause = err
		return e
	}
	for part, message := range nodeErrors {
		if strings.Contains(err.Error(), part) {
			return fmt.Errorf("%s: %w", message, err)
		}
	}
	return err
}

// Data returns the revert data of an RPC error, and whether there is any. Ethereum clients put it in the error's data
// field as hex, and some add the prefix "Reverted ".
func Data(err error) ([]byte, bool) {
	var rpc interface{ ErrorData() any }
	if !errors.As(err, &rpc) {
		return nil, false
	}
	text, ok := rpc.ErrorData().(string)
	// An endpoint's own failure can have an empty or a numeric data field, which would decode as hex.
	if !ok || !strings.Contains(text, "0x") && !strings.Contains(strings.ToLower(err.Error()+text), "revert") {
		return nil, false
	}
	data, err := hex.DecodeString(strings.TrimPrefix(strings.TrimPrefix(text, "Reverted "), "0x"))
	return data, err == nil
}

// Decode parses revert data. It never returns nil. If the data is unknown or malformed, the returned Error reports
// that.
func Decode(data []byte) *Error {
	if len(data) < 4 {
		return &Error{
			Sentence: "the contract reverted without a reason (usually the address is not the expected contract, or " +
				"the call ran out of gas)"}
	}
	if e, ok := decodeBuiltin(data); ok {
		return e
	}
	definition, ok := errorsBySelector()[[4]byte(data)]
	if !ok {
		return &Error{
			Sentence: fmt.Sprintf(
				"the contract reverted with the unknown error 0x%x: check that the deployment file is for this "+
					"chain, and that this binary is not older than the contracts", data[:4])}
	}
	args, err := definition.Inputs.Unpack(data[4:])
	if err != nil {
		return &Error{Name: definition.Name, Sentence: "the error's arguments are malformed: " + err.Error()}
	}
	return &Error{Name: definition.Name, Args: args, Sentence: fill(messages()[definition.Sig], args)}
}

// decodeBuiltin decodes Error(string) and Panic(uint256), the two errors that are built into Solidity.
func decodeBuiltin(data []byte) (*Error, bool) {
	switch [4]byte(data) {
	case [4]byte{0x08, 0xc3, 0x79, 0xa0}: // Error(string)
		reason, err := abi.UnpackRevert(data)
		if err != nil {
			return nil, false
		}
		return &Error{Name: "Error", Args: []any{reason}, Sentence: "the contract reverted with this reason"}, true
	case [4]byte{0x4e, 0x48, 0x7b, 0x71}: // Panic(uint256)
		if len(data) != 36 {
			return nil, false
		}
		code := new(big.Int).SetBytes(data[4:])
		message, ok := panics[code.Uint64()]
		if !ok || !code.IsUint64() {
			message = "an assertion in the contract failed"
		}
		return &Error{Name: "Panic", Args: []any{code}, Sentence: message}, true
	default:
		return nil, false
	}
}

// fill replaces the placeholders {0}, {1}, … in a message with the corresponding arguments. A placeholder such as
// {0:eth} converts an amount from wei to ETH, which is the unit of the commands' flags.
func fill(message string, args []any) string {
	for i, a := range args {
		message = strings.ReplaceAll(message, "{"+strconv.Itoa(i)+"}", formatArg(a))
		if wei, ok := a.(*big.Int); ok {
			eth := new(big.Rat).SetFrac(wei, big.NewInt(1e18)).FloatString(18)
			eth = strings.TrimSuffix(strings.TrimRight(eth, "0"), ".")
			message = strings.ReplaceAll(message, "{"+strconv.Itoa(i)+":eth}", eth+" ETH")
		}
	}
	return message
}

// formatArg formats an argument so that it can be copied into other tools: addresses with a checksum, hashes in hex,
// and structs as (a, b).
func formatArg(v any) string {
	switch v := v.(type) {
	case common.Address:
		return v.Hex()
	case [32]byte:
		return "0x" + hex.EncodeToString(v[:])
	case string:
		return strconv.Quote(v)
	case fmt.Stringer:
		return v.String()
	}
	if r := reflect.ValueOf(v); r.Kind() == reflect.Struct {
		parts := make([]string, r.NumField())
		for i := range parts {
			parts[i] = formatArg(r.Field(i).Interface())
		}
		return "(" + strings.Join(parts, ", ") + ")"
	}
	return fmt.Sprint(v)
}
