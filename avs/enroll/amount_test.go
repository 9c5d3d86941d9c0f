package enroll

import (
	"math/big"
	"testing"
)

func TestUnits(t *testing.T) {
	for _, c := range []struct {
		text     string
		decimals uint8
		want     string // Empty if an error is expected.
	}{
		{"32", 18, "32000000000000000000"},
		{"0.25", 18, "250000000000000000"},
		{".5", 1, "5"},
		{"1.500", 1, "15"},
		{"7", 0, "7"},
		{"0", 18, "0"},
		{"1.23", 1, ""},
		{"-1", 18, ""},
		{"+1", 18, ""},
		{"1e3", 18, ""},
		{"", 18, ""},
		{".", 18, ""},
		{"1.2.3", 18, ""},
		{"0x10", 18, ""},
		{"١", 18, ""},
	} {
		got, err := ParseUnits(c.text, c.decimals)
		if c.want == "" {
			if err == nil {
				t.Errorf("%q was read as %v", c.text, got)
			}
			continue
		}
		if err != nil || got.String() != c.want {
			t.Errorf("%q: %v, %v, want %s", c.text, got, err, c.want)
		}
	}
}

func FuzzUnits(f *testing.F) {
	f.Add("32.5", uint8(18))
	f.Add("0.000", uint8(0))
	f.Fuzz(func(t *testing.T, text string, decimals uint8) {
		value, err := ParseUnits(text, decimals)
		if err != nil {
			return
		}
		if again, err := ParseUnits(FormatUnits(value, decimals), decimals); err != nil || again.Cmp(value) != 0 {
			t.Fatalf("%q is %v, printed %s, read back %v, %v", text, value, FormatUnits(value, decimals), again, err)
		}
		if minus := FormatUnits(new(big.Int).Neg(value), decimals); value.Sign() > 0 && minus != "-"+FormatUnits(value,
			decimals) {
			t.Fatalf("negative printed %s", minus)
		}
	})
}
