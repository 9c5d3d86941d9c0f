package ethrpc

import (
	"encoding/json"
	"strings"

	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"
)

// Substrings of the errors that transaction pools return, in lower case and without spaces. Geth and Reth use the
// same messages, Nethermind omits the spaces, and Erigon and Besu also have their own wording.
var (
	knownPhrases = []string{"alreadyknown", "knowntransaction", "alreadyimported", "alreadyexists",
		"existingtxnwithsamehash", "existingtxwithsamehash"}
	outdatedPhrases    = []string{"noncetoolow", "oldnonce", "noncelessthan"}
	underpricedPhrases = []string{"underpriced", "replacementnotallowed", "feetoolow", "couldnotreplace"}
	replacementPhrases = []string{"replacement", "couldnotreplace"}
)

// Known reports whether err means that the pool already has this exact transaction, which therefore counts as sent.
func Known(err error) bool { return containsAny(err, knownPhrases) }

// Outdated reports whether err means that the nonce has already been used. It may have been used by this same
// transaction, which the caller can check by looking up its hash.
func Outdated(err error) bool { return containsAny(err, outdatedPhrases) }

// Underpriced reports whether err means that the transaction's fee is too low.
func Underpriced(err error) bool { return containsAny(err, underpricedPhrases) }

// ReplacementUnderpriced reports whether a pool rejected a transaction because it holds another one with the same
// nonce, and the new one does not pay enough to replace it.
func ReplacementUnderpriced(err error) bool {
	return Underpriced(err) && containsAny(err, replacementPhrases)
}

func containsAny(err error, list []string) bool {
	if err == nil {
		return false
	}
	message := strings.ReplaceAll(strings.ToLower(err.Error()), " ", "")
	for _, words := range list {
		if strings.Contains(message, words) {
			return true
		}
	}
	return false
}

func (c *call) isTransaction() bool { return c.Method == "eth_sendRawTransaction" }

// transaction returns the hash of the transaction in an eth_sendRawTransaction call, encoded as the call's result. It
// returns nil if the parameters are invalid.
func (c *call) transaction() json.RawMessage {
	var params []hexutil.Bytes
	var tx types.Transaction
	if json.Unmarshal(c.Params, &params) != nil || len(params) != 1 || tx.UnmarshalBinary(params[0]) != nil {
		return nil
	}
	return json.RawMessage(`"` + tx.Hash().Hex() + `"`)
}
