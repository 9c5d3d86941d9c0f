package verify

// Verified holds a value whose signatures and certificates are all valid. Only this package can create one.
type Verified[T any] struct{ value T }

// Value returns the verified value. It is shared, so the caller must not modify it.
func (v Verified[T]) Value() T { return v.value }

// Claimed holds a well-formed value whose alleged signer is a committee member. Its signature has not been checked.
type Claimed[T any] struct{ value T }

// Value returns the unverified value. It is shared, so the caller must not modify it.
func (c Claimed[T]) Value() T { return c.value }
