package restaking

import (
	"errors"
	"fmt"
	"io"
	"math/big"
	"strings"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/configfile"
)

// maxEarningsFile limits the size of an earnings file. It is enough for about 10 million entries.
const maxEarningsFile = 1<<31 - 1

// earningsEntry is the cumulative amount that one earner has earned in one token.
type earningsEntry struct {
	Earner *common.Address `json:"earner"`
	Token  *common.Address `json:"token"`
	Amount decimal         `json:"amount"`            // The JSON key that EigenLayer's rewards sidecar uses.
	Legacy decimal         `json:"cumulative_amount"` // The amount's key in claim-amounts.json.
}

// decimal is a uint256 that is written in decimal digits, with or without quotes. Its value is nil if it was absent.
type decimal struct{ value *big.Int }

// UnmarshalJSON implements json.Unmarshaler.
func (d *decimal) UnmarshalJSON(raw []byte) error {
	if text := strings.TrimSpace(strings.Trim(string(raw), `"`)); len(text) <= 80 {
		if n, ok := new(big.Int).SetString(text, 10); ok && n.Sign() >= 0 && n.BitLen() <= 256 {
			d.value = n
			return nil
		}
	}
	return errors.New("expected a whole number in the token's smallest unit, written in decimal digits")
}

// ReadDistribution reads the earnings of all earners for one distribution root. It accepts the sidecar's response to
// GET /rewards/v1/distribution-roots/N/rewards, a plain list of its entries, and EigenLayer's former
// claim-amounts.json, which has one entry on each line.
func ReadDistribution(r io.Reader) (*Distribution, error) {
	raw, err := io.ReadAll(io.LimitReader(r, maxEarningsFile))
	if err != nil {
		return nil, fmt.Errorf("read the earnings: %w", err)
	}
	if len(raw) == maxEarningsFile {
		return nil, errors.New("the earnings file is larger than 2 GiB")
	}
	values, err := configfile.ParseJSONSequence(raw)
	if err != nil {
		return nil, err
	}
	all := map[common.Address]map[common.Address]*big.Int{}
	for _, value := range values {
		entries, err := earningsEntries(value)
		if err != nil {
			return nil, err
		}
		for _, entry := range entries {
			if err := addEarnings(all, entry); err != nil {
				return nil, err
			}
		}
	}
	if len(all) == 0 {
		return nil, errors.New("there are no earnings in this file")
	}
	return distribution(all), nil
}

// earningsEntries returns the entries in a top-level value of an earnings file.
func earningsEntries(value configfile.JSONValue) ([]configfile.JSONValue, error) {
	if value.IsList() {
		return value.Items()
	}
	if list, ok := value.Member("rewards"); ok {
		return list.Items()
	}
	return []configfile.JSONValue{value}, nil
}

func addEarnings(all map[common.Address]map[common.Address]*big.Int, value configfile.JSONValue) error {
	var e earningsEntry
	if err := value.Decode(&e); err != nil {
		return err
	}
	amount := e.Legacy.value
	if amount == nil {
		amount = e.Amount.value
	}
	if e.Earner == nil || e.Token == nil || amount == nil {
		return value.Errorf("an entry needs the keys earner, token and amount (or cumulative_amount); download the " +
			"file from the sidecar's /rewards/v1/distribution-roots/N/rewards")
	}
	if all[*e.Earner] == nil {
		all[*e.Earner] = map[common.Address]*big.Int{}
	}
	if before := all[*e.Earner][*e.Token]; before != nil && before.Cmp(amount) != 0 {
		return value.Errorf("earner %s already has a different amount of token %s; the file must contain the "+
			"earnings of only one distribution root", e.Earner, e.Token)
	}
	all[*e.Earner][*e.Token] = amount
	return nil
}
