//go:build !amd64

package savoiardi

func butterflyVector(_ *factor, _, _, _, _ []byte) bool { return false }

func unbutterflyVector(_ *factor, _, _ []byte) bool { return false }
