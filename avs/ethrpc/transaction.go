package ethrpc

import (
	"encoding/json"
	"strings"

	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"
)

// What pools say of a transaction, in lower case without spaces: geth, reth and Erigon speak alike, Nethermind writes
// its words together, Besu uses its own.
var (
	knownWords       = []string{"alreadyknown", "knowntransaction", "alreadyimported", "alreadyexists"}
	outdatedWords    = []string{"noncetoolow", "oldnonce", "noncelessthan"}
	underpricedWords = []string{"underpriced", "replacementnotallowed", "feetoolow", "couldnotreplace"}
	replacementWords = []string{"replacement", "couldnotreplace"}
)

// Known reports an error that says that the pool has this very transaction: it is sent.
func Known(err error) bool { return containsAny(err, knownWords) }

// Outdated reports an error that says that the nonce is used up: by another transaction, or by this one, which was
// mined meanwhile. Its hash tells.
func Outdated(err error) bool { return containsAny(err, outdatedWords) }

// Underpriced reports an error that says that another fee would do.
func Underpriced(err error) bool { return containsAny(err, underpricedWords) }

// ReplacementUnderpriced reports whether a pool rejected a transaction because it holds another one with the same
// nonce, and the new one does not pay enough to replace it.
func ReplacementUnderpriced(err error) bool {
	return Underpriced(err) && containsAny(err, replacementWords)
}

func containsAny(err error, list []string) bool {
	if err == nil {
		return false
	}
	said := strings.ReplaceAll(strings.ToLower(err.Error()), " ", "")
	for _, words := range list {
		if strings.Contains(said, words) {
			return true
		}
	}
	return false
}

func (c *call) isTransaction() bool { return c.Method == "eth_sendRawTransaction" }

// transaction is the hash of what eth_sendRawTransaction sends, as its result has it.
func (c *call) transaction() json.RawMessage {
	var params []hexutil.Bytes
	var tx types.Transaction
	if json.Unmarshal(c.Params, &params) != nil || len(params) != 1 || tx.UnmarshalBinary(params[0]) != nil {
		return nil
	}
	return json.RawMessage(`"` + tx.Hash().Hex() + `"`)
}
