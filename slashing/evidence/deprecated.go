package evidence

// Testimony is the former name of SignedStatement.
//
// Deprecated: use SignedStatement.
type Testimony = SignedStatement

// MaxTestimonies is the former name of MaxStatements.
//
// Deprecated: use MaxStatements.
const MaxTestimonies = MaxStatements

// Direct is the former name of DirectBranch.
//
// Deprecated: use DirectBranch.
var Direct = DirectBranch
