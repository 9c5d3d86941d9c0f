package rollup

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// These are the keys of the JSON object that holds the Terms in a genesis file. Version 2 has its own key, because
// release 0.2.0 ignores unknown keys and would derive a different chain. That release does reject a file without
// termsKeyV1.
const (
	termsKeyV1 = "espresso"
	termsKeyV2 = "espresso_rollup"
)

// termsV2 is the JSON form of the rollup's parameters (Terms) in a version 2 genesis file. Every key is required,
// unless it can be omitted when it is empty.
type termsV2 struct {
	Version      uint64            `json:"version"`
	Namespace    types.NamespaceID `json:"namespace"`
	Contract     common.Address    `json:"contract"`
	L1Chain      uint64            `json:"l1_chain"`
	Deadline     uint64            `json:"deadline"`
	Silence      uint64            `json:"silence"`
	FeeRecipient common.Address    `json:"fee_recipient"`
	Submitters   []common.Address  `json:"submitters"`
	Partners     []Partner         `json:"partners"`
	Encrypted    bool              `json:"encrypted,omitempty"`
	FairOrder    bool              `json:"fair_order,omitempty"`
	Blobs        bool              `json:"blobs,omitempty"`
	Sale         *derive.Sale      `json:"sale,omitempty"`
}

// fileV2 lists the keys of a version 2 file, so that misspelled ones are rejected. go-ethereum decodes the raw values.
type fileV2 struct {
	Terms         termsV2            `json:"espresso_rollup"`
	Config        params.ChainConfig `json:"config"`
	Nonce         json.RawMessage    `json:"nonce"`
	Timestamp     json.RawMessage    `json:"timestamp"`
	ExtraData     json.RawMessage    `json:"extraData"`
	GasLimit      json.RawMessage    `json:"gasLimit"`
	Difficulty    json.RawMessage    `json:"difficulty"`
	MixHash       json.RawMessage    `json:"mixHash"`
	Coinbase      json.RawMessage    `json:"coinbase"`
	Alloc         json.RawMessage    `json:"alloc"`
	Number        json.RawMessage    `json:"number"`
	GasUsed       json.RawMessage    `json:"gasUsed"`
	ParentHash    json.RawMessage    `json:"parentHash"`
	BaseFee       json.RawMessage    `json:"baseFeePerGas"`
	ExcessBlobGas json.RawMessage    `json:"excessBlobGas"`
	BlobGasUsed   json.RawMessage    `json:"blobGasUsed"`
	SlotNumber    json.RawMessage    `json:"slotNumber"`
}

// MarshalJSON returns the content of the genesis file.
func (g *Genesis) MarshalJSON() ([]byte, error) {
	raw, err := json.Marshal(g.Ethereum)
	if err != nil {
		return nil, err
	}
	var all map[string]json.RawMessage
	if err := json.Unmarshal(raw, &all); err != nil {
		return nil, err
	}
	if t := g.Terms; t.Version < derive.Version2 {
		all[termsKeyV1], err = json.Marshal(t)
	} else {
		all[termsKeyV2], err = json.Marshal(termsV2{
			Version:      t.Version,
			Namespace:    t.Namespace,
			Contract:     t.Contract,
			L1Chain:      t.L1Chain,
			Deadline:     t.Deadline,
			Silence:      t.Silence,
			FeeRecipient: t.FeeRecipient,
			Submitters:   append([]common.Address{}, t.Submitters...), // an empty list, not null
			Partners:     append([]Partner{}, t.Partners...),
			Encrypted:    t.Encrypted,
			FairOrder:    t.FairOrder,
			Blobs:        t.Blobs,
			Sale:         t.Sale,
		})
	}
	if err != nil {
		return nil, err
	}
	return json.Marshal(all)
}

// LoadGenesis reads and validates a genesis file and the files of its partners.
func LoadGenesis(path string) (*Genesis, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read the rollup's genesis: %w", err)
	}
	g, err := ParseGenesis(raw)
	if err == nil {
		err = g.loadPartners(filepath.Dir(path))
	}
	if err != nil {
		return nil, fmt.Errorf("genesis %s: %w", path, err)
	}
	return g, nil
}

func (g *Genesis) loadPartners(dir string) error {
	var partners []*Genesis
	for _, p := range g.Terms.Partners {
		raw, err := os.ReadFile(filepath.Join(dir, p.Genesis))
		if err != nil {
			return fmt.Errorf("partner %d: %w", p.ChainID, err)
		}
		partner, err := ParseGenesis(raw)
		if err != nil {
			return fmt.Errorf("partner %d, %s: %w", p.ChainID, p.Genesis, err)
		}
		partners = append(partners, partner)
	}
	return g.LinkPartners(partners...)
}

// ParseGenesis decodes and validates the content of a genesis file. It does not load the partners.
func ParseGenesis(raw []byte) (*Genesis, error) {
	file, err := configfile.ParseJSON(raw)
	if err != nil {
		return nil, err
	}
	g := &Genesis{Ethereum: new(core.Genesis)}
	v1, isV1 := file.Member(termsKeyV1)
	v2, isV2 := file.Member(termsKeyV2)
	switch {
	case isV1 && isV2:
		err = v1.Errorf("a file with %q must not have this object, because older nodes would use it", termsKeyV2)
	case isV1:
		g.Terms, err = parseTermsV1(file, v1)
	case isV2:
		g.Terms, err = parseTermsV2(file, v2)
	default:
		err = fmt.Errorf("the file has neither an %q nor an %q object; create a rollup with `espresso rollup new`",
			termsKeyV2, termsKeyV1)
	}
	if err != nil {
		return nil, err
	}
	if err := file.Decode(g.Ethereum); err != nil {
		return nil, err
	}
	return g, g.Validate()
}

func parseTermsV1(file, object configfile.JSONValue) (Terms, error) {
	var terms Terms
	// The first Decode only serves to reject a file in which the key for the rollup's parameters occurs twice.
	if err := errors.Join(file.Decode(new(struct {
		Terms json.RawMessage `json:"espresso"`
	})), object.DecodeStrict(&terms)); err != nil {
		return Terms{}, err
	}
	if err := requireKeys(object, "namespace", "contract", "l1_chain", "deadline", "silence"); err != nil {
		return Terms{}, fmt.Errorf("%w\nif the rollup already runs without a key, add it with the value 0, or with "+
			"the zero address for contract", err)
	}
	return terms, nil
}

func parseTermsV2(file, object configfile.JSONValue) (Terms, error) {
	// Check the version first, because a later version has keys that this release does not know.
	if member, found := object.Member("version"); found {
		var version uint64
		if err := member.Decode(&version); err != nil {
			return Terms{}, err
		}
		if version < derive.Version2 || version > derive.Version4 {
			return Terms{}, member.Errorf("this release only supports versions %d to %d in this object; a higher "+
				"version needs a newer release", derive.Version2, derive.Version4)
		}
	}
	var f fileV2
	if err := file.DecodeStrict(&f); err != nil {
		return Terms{}, err
	}
	if err := errors.Join(requireKeys(file, "timestamp", "baseFeePerGas"), requireKeys(object, "version", "namespace",
		"contract", "l1_chain", "deadline", "silence", "fee_recipient", "submitters", "partners")); err != nil {
		return Terms{}, err
	}
	if err := requireSaleKeys(object); err != nil {
		return Terms{}, err
	}
	t := f.Terms
	return Terms{
		Namespace: t.Namespace,
		Contract:  t.Contract,
		L1Chain:   t.L1Chain,
		Partners:  append([]Partner(nil), t.Partners...),
		Rules: derive.Rules{
			Version:      t.Version,
			Deadline:     t.Deadline,
			Silence:      t.Silence,
			FeeRecipient: t.FeeRecipient,
			Submitters:   append([]common.Address(nil), t.Submitters...),
			Encrypted:    t.Encrypted,
			FairOrder:    t.FairOrder,
			Blobs:        t.Blobs,
			Sale:         t.Sale,
		},
	}, nil
}

// requireKeys returns an error that lists the keys that are missing or null.
func requireKeys(object configfile.JSONValue, keys ...string) error {
	var errs []error
	for _, key := range keys {
		var value any
		if member, found := object.Member(key); !found || member.Decode(&value) != nil || value == nil {
			errs = append(errs, object.Errorf("the key %q is missing", key))
		}
	}
	return errors.Join(errs...)
}
