package aggregator

// Posts is the former name of Poster.
//
// Deprecated: use Poster.
type Posts = Poster

// RecoveryPosts is the former name of RecoveryPoster.
//
// Deprecated: use RecoveryPoster.
type RecoveryPosts = RecoveryPoster

// Verdict is the former name of Decision.
//
// Deprecated: use Decision.
type Verdict = Decision

// Place is the former name of TurnPosition.
//
// Deprecated: use TurnPosition.
var Place = TurnPosition

// ErrNothing is the former name of ErrNotFound.
//
// Deprecated: use ErrNotFound.
var ErrNothing = ErrNotFound
