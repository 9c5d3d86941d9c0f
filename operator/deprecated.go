package operator

// Outside is the former name of Dependencies.
//
// Deprecated: use Dependencies.
type Outside = Dependencies

// Keeper is the former name of Signer.
//
// Deprecated: use Signer.
type Keeper = Signer
