package savoiardi

import "github.com/espresso-avs/espresso/core/tiramisu/simdhash"

//go:noescape
func butterflyAVX2(f *factor, toLow, toHigh, low, high *byte, n int)

//go:noescape
func unbutterflyAVX2(f *factor, low, high *byte, n int)

func butterflyVector(f *factor, toLow, toHigh, low, high []byte) bool {
	n := len(high)
	if !simdhash.LacksGFNI() || n%align != 0 {
		return false
	}
	butterflyAVX2(f, &toLow[:n][0], &toHigh[:n][0], &low[:n][0], &high[0], n)
	return true
}

func unbutterflyVector(f *factor, low, high []byte) bool {
	n := len(high)
	if !simdhash.LacksGFNI() || n%align != 0 {
		return false
	}
	unbutterflyAVX2(f, &low[:n][0], &high[0], n)
	return true
}
