package espressoapi_test

import (
	"encoding/base64"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
)

// The shapes below are those that Espresso's Go SDK decodes as of 2026, which supports header versions 0.1 to 0.8. Its
// decoders reject missing fields, and are stricter about strings than encoding/json.

// shape describes a valid JSON value: a scalar that passes a check, an object with at least certain fields, or a list.
type shape interface{ fault(v any) string }

type (
	value  func(v any) bool
	record map[string]shape
	list   struct{ of shape }
	// absent is a value that may be null or missing.
	absent struct{ or shape }
)

func (va value) fault(v any) string {
	if va(v) {
		return ""
	}
	return fmt.Sprintf(" is %v", v)
}

func (r record) fault(v any) string {
	fields, ok := v.(object)
	if !ok {
		return fmt.Sprintf(" is no object but %v", v)
	}
	for _, name := range slices.Sorted(maps.Keys(r)) {
		if fault := r[name].fault(fields[name]); fault != "" {
			return "." + name + fault
		}
	}
	return ""
}

func (l list) fault(v any) string {
	all, ok := v.([]any)
	if !ok || len(all) == 0 {
		return fmt.Sprintf(" is no list with something in it but %v", v)
	}
	for i, one := range all {
		if fault := l.of.fault(one); fault != "" {
			return fmt.Sprintf("[%d]%s", i, fault)
		}
	}
	return ""
}

func (a absent) fault(v any) string {
	if v == nil {
		return ""
	}
	return a.or.fault(v)
}

var (
	number = value(func(v any) bool { n, ok := v.(float64); return ok && n >= 0 && n == float64(uint64(n)) })
	raw    = value(func(v any) bool { return v != nil }) // the SDK passes it on as json.RawMessage
	bytes  = value(func(v any) bool {
		text, ok := v.(string)
		_, err := base64.StdEncoding.DecodeString(text)
		return ok && err == nil
	})
	decimal = matches(`^[0-9]+$`)
	hexa    = matches(`^0x[0-9a-f]+$`)
	hash    = matches(`^0x[0-9a-f]{64}$`)
	account = matches(`^0x[0-9a-fA-F]{40}$`)
)

func matches(pattern string) value {
	form := regexp.MustCompile(pattern)
	return func(v any) bool { text, ok := v.(string); return ok && form.MatchString(text) }
}

// tagged matches a TaggedBase64 string whose value has size bytes.
func tagged(tag string, size int) value {
	return func(v any) bool {
		text, _ := v.(string)
		got, value, err := schema.ParseTagged(text)
		return err == nil && got == tag && len(value) == size
	}
}

var (
	theirTransaction = record{"namespace": number, "payload": bytes}
	theirTable       = record{"bytes": bytes}
	theirHeader      = record{
		"version": record{"Version": record{"major": number, "minor": value(func(v any) bool { return v == 4.0 })}},
		"fields": record{
			"chain_config": record{"chain_config": record{"Left": record{"chain_id": decimal, "max_block_size": decimal,
				"base_fee": decimal, "fee_contract": absent{account}, "fee_recipient": account,
				"stake_table_contract": absent{account}}}},
			"height": number, "timestamp": number, "timestamp_millis": number, "l1_head": number,
			"l1_finalized":       record{"number": number, "timestamp": hexa, "hash": hash},
			"payload_commitment": tagged("HASH", 32), "builder_commitment": tagged("BUILDER_COMMITMENT", 32),
			"ns_table": theirTable, "block_merkle_tree_root": tagged("MERKLE_COMM", 48),
			"fee_merkle_tree_root": tagged("MERKLE_COMM", 48), "reward_merkle_tree_root": tagged("MERKLE_COMM", 48),
			"fee_info": record{"account": account, "amount": decimal}, "total_reward_distributed": decimal,
			"next_stake_table_hash": absent{tagged("STAKE_TABLE", 32)}, "builder_signature": absent{record{}},
		}}
	theirPlace = record{"transaction": theirTransaction, "hash": tagged("TX", 32), "index": number,
		"block_hash": tagged("BLOCK", 32), "block_height": number, "namespace": number, "pos_in_namespace": number}
	theirSummary = record{"hash": tagged("BLOCK", 32), "height": number, "proposer_id": account,
		"num_transactions": number, "size": number, "time": matches(`^20\d\d-\d\d-\d\dT[0-9:.]+Z$`)}
)

// Each entry has the path that an SDK method requests, and the shape that it decodes.
func TestResponsesDecodeInEspressoSDK(t *testing.T) {
	_, url := server(t)
	hello := schema.TxHash(tx(42, "hello").Hash()).String()
	for path, want := range map[string]shape{
		"status/block-height":     number,      // FetchLatestBlockHeight
		"availability/header/1":   theirHeader, // FetchHeaderByHeight, FetchRawHeaderByHeight
		"availability/header/0/3": list{theirHeader},
		"availability/limits": record{"small_object_range_limit": number,
			"large_object_range_limit": number},
		"availability/vid/common/1": record{"height": number, "block_hash": tagged("BLOCK", 32),
			"common": raw},
		"block-state/2/1":          record{"proof": raw}, // FetchBlockMerkleProof
		"explorer/blocks/latest/3": record{"block_summaries": list{theirSummary}},
		"explorer/blocks/1/2":      record{"block_summaries": list{theirSummary}},
		"availability/payload/1": record{"height": number, "block_hash": tagged("BLOCK", 32),
			"hash": tagged("HASH", 32), "size": number, "data": record{"raw_payload": bytes, "ns_table": theirTable}},
		"availability/transaction/1/1":           theirPlace,
		"availability/transaction/hash/" + hello: theirPlace,
		"availability/block/1/namespace/42":      record{"proof": raw, "transactions": list{theirTransaction}},
		"availability/block/1/2/namespace/42": list{record{"proof": record{"V1": absent{raw}},
			"transactions": list{theirTransaction}}},
		"explorer/transaction/hash/" + hello: record{"transaction_detail": record{"details": record{"height": number,
			"hash": tagged("TX", 32)}}},
	} {
		for _, version := range []string{"/v1/", "/"} {
			var got any
			get(t, url+version+path, &got)
			if fault := want.fault(got); fault != "" {
				t.Errorf("%s%s: the answer%s", version, path, fault)
			}
		}
	}
}
