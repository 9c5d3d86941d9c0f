package rollup

import (
	"encoding/binary"
	"slices"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// checkSale validates the parameters with which a rollup sells sequencing rights, if it has any.
func (g *Genesis) checkSale(errs *configfile.Faults) {
	t := &g.Terms
	if t.Sale == nil {
		return
	}
	errs.Check(t.Version >= derive.Version2, "sale: needs version 2 of the rules")
	errs.Check(t.Sale.Marketplace != common.Address{}, "sale.marketplace: name the Marketplace contract")
	errs.Check(t.Sale.Seller != common.Address{}, "sale.seller: name the account that sells the sequencing rights")
	errs.Check(t.Sale.Namespace != t.Namespace, "sale.namespace: the rollup cannot use the marketplace's namespace")
	errs.Check(t.Sale.RoundSeconds > 0, "sale.round_seconds: must not be 0")
	errs.Check(t.Sale.RoundZero <= g.Ethereum.Timestamp, "sale.round_zero: must not be later than timestamp")
	errs.Check(len(t.Submitters) == 0, "sale: cannot be combined with submitters, because the buyer of a round could "+
		"include any account's transactions")
}

// requireSaleKeys returns an error if the rollup's parameters have a sale that lacks a key.
func requireSaleKeys(object configfile.JSONValue) error {
	sale, found := object.Member("sale")
	if !found {
		return nil
	}
	return requireKeys(sale, "marketplace", "seller", "namespace", "round_zero", "round_seconds")
}

// encodeSale returns the part of parametersHash that commits to a sale. It is empty if there is none.
func encodeSale(s *derive.Sale) []byte {
	if s == nil {
		return nil
	}
	data := slices.Concat([]byte("sale"), s.Marketplace[:], s.Seller[:], []byte{s.RoundSeconds})
	data = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(data, uint64(s.Namespace)), s.RoundZero)
	if s.Padded {
		data = append(data, "padded"...)
	}
	return data
}
