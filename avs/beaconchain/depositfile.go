package beaconchain

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/espresso-avs/espresso/internal/configfile"
)

// DepositEntry is an entry of a deposit_data file, as Ethereum's deposit tools write it.
type DepositEntry struct {
	Deposit
	Fork    [4]byte // The genesis fork version that the deposit is signed for.
	Network string  // The network's name, for display.
}

type entryFile struct {
	Pubkey      string `json:"pubkey"`
	Credentials string `json:"withdrawal_credentials"`
	Amount      uint64 `json:"amount"`
	Signature   string `json:"signature"`
	MessageRoot string `json:"deposit_message_root"`
	DataRoot    string `json:"deposit_data_root"`
	Fork        string `json:"fork_version"`
	Network     string `json:"network_name"`
	Tool        string `json:"deposit_cli_version,omitempty"`
}

// ParseDeposits reads a deposit_data file in UTF-8 or UTF-16. It checks each entry's roots, and its signature for the
// fork that the entry names. The caller must check that the fork and the withdrawal credentials are the intended ones.
func ParseDeposits(raw []byte) ([]DepositEntry, error) {
	file, err := configfile.ParseJSON(raw)
	items := []configfile.JSONValue{file} // one deposit without the surrounding list is accepted too
	if err == nil && !file.IsObject() {
		items, err = file.Items()
	}
	if err != nil {
		return nil, fmt.Errorf("not a deposit_data file: %w", err)
	}
	if len(items) == 0 {
		return nil, errors.New("the file has no deposit in it")
	}
	out := make([]DepositEntry, len(items))
	for i, item := range items {
		if _, isKeystore := item.Member("crypto"); isKeystore {
			return nil, errors.New("this is a validator keystore: use the deposit_data file from the same directory")
		}
		var f entryFile
		if err := item.Decode(&f); err != nil {
			return nil, err
		}
		if out[i], err = f.parse(item); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// parse checks an entry. item is the same entry in the file, which provides the line numbers for errors.
func (f *entryFile) parse(item configfile.JSONValue) (e DepositEntry, err error) {
	var messageRoot, dataRoot Root
	for _, field := range []struct {
		name, text string
		into       []byte
	}{
		{"pubkey", f.Pubkey, e.Pubkey[:]}, {"withdrawal_credentials", f.Credentials, e.Credentials[:]},
		{"signature", f.Signature, e.Signature[:]}, {"deposit_data_root", f.DataRoot, dataRoot[:]},
		{"fork_version", f.Fork, e.Fork[:]}, {"deposit_message_root", f.MessageRoot, messageRoot[:]},
	} {
		if field.name == "deposit_message_root" && field.text == "" {
			continue // Some deposit tools omit this field.
		}
		if err := decodeHex(field.into, field.text); err != nil {
			if value, ok := item.Member(field.name); ok {
				return e, value.Errorf("%w", err)
			}
			return e, item.Errorf("%q is missing", field.name)
		}
	}
	if _, ok := item.Member("amount"); !ok {
		return e, item.Errorf(`"amount" is missing`)
	}
	e.Gwei, e.Network = f.Amount, f.Network
	if f.MessageRoot == "" {
		messageRoot = e.MessageRoot()
	}
	if e.MessageRoot() != messageRoot || e.Root() != dataRoot {
		return e, item.Errorf("the roots do not match the other fields: the file was changed after the deposit tool " +
			"wrote it")
	}
	if err := e.Verify(e.Fork); err != nil {
		return e, item.Errorf("%w", err)
	}
	return e, nil
}

// decodeHex fills into from hex in any letter case, with or without 0x.
func decodeHex(into []byte, text string) error {
	text = strings.TrimSpace(text)
	if len(text) > 1 && (text[:2] == "0x" || text[:2] == "0X") {
		text = text[2:]
	}
	raw, err := hex.DecodeString(text)
	if err != nil || len(raw) != len(into) {
		return fmt.Errorf("expected %d hexadecimal digits", 2*len(into))
	}
	copy(into, raw)
	return nil
}

// WriteDeposits encodes entries as a deposit_data file, which ParseDeposits can read.
func WriteDeposits(entries ...DepositEntry) ([]byte, error) {
	files := make([]entryFile, len(entries))
	for i, e := range entries {
		message, data := e.MessageRoot(), e.Root()
		files[i] = entryFile{Pubkey: hex.EncodeToString(e.Pubkey[:]), Credentials: hex.EncodeToString(e.Credentials[:]),
			Amount: e.Gwei, Signature: hex.EncodeToString(e.Signature[:]), MessageRoot: hex.EncodeToString(message[:]),
			DataRoot: hex.EncodeToString(data[:]), Fork: hex.EncodeToString(e.Fork[:]), Network: e.Network}
	}
	return json.MarshalIndent(files, "", "  ")
}
