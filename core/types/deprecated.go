package types

// Lineup is the former name of Ordering.
//
// Deprecated: use Ordering.
type Lineup = Ordering

// CallMsg is the former name of VoteRequestMsg.
//
// Deprecated: use VoteRequestMsg.
type CallMsg = VoteRequestMsg

// KindCall is the former name of KindVoteRequest.
//
// Deprecated: use KindVoteRequest.
const KindCall = KindVoteRequest
