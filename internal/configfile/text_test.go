package configfile

import "testing"

// The cases are UTF-8 with and without a byte-order mark, and UTF-16 in both byte orders.
func TestTextDecodesEveryEncoding(t *testing.T) {
	for name, saved := range map[string]string{
		"plain": "\u00fc{}", "marked": "\ufeff\u00fc{}", "little-endian": "\xff\xfe\xfc\x00{\x00}\x00",
		"big-endian": "\xfe\xff\x00\xfc\x00{\x00}",
	} {
		if got := string(Text([]byte(saved))); got != "\u00fc{}" {
			t.Errorf("%s: %q", name, got)
		}
	}
	if broken := "\xff\xfe{"; string(Text([]byte(broken))) != broken {
		t.Error("half a letter was guessed")
	}
}
