package simdhash

// sixteen hashes 16 messages of the same size, which must be a multiple of 64. It reads all of them before it writes
// any digest.
//
//go:noescape
func sixteen(l *lanes, size int)

// pair runs the SHA-256 compression function over n consecutive blocks at each of two addresses. It requires the SHA
// extensions. The words of each state are in the order given by pairWords.
//
//go:noescape
func pair(state *[2][8]uint32, first, second *byte, n int)

// cpuid and xgetbv return the processor's features and the registers that the operating system preserves.
//
//go:noescape
func cpuid(leaf, sub uint32) (eax, ebx, ecx, edx uint32)

//go:noescape
func xgetbv() (eax uint32)

// The processor's features. wide is AVX-512 F and BW, and halfWide is AVX2. Both also require operating system support.
// extended is the SHA extensions, and galois is GFNI.
var wide, halfWide, extended, galois = func() (bool, bool, bool, bool) {
	const (
		osxsave  = 1 << 27
		avx2     = 1 << 5
		avx512f  = 1 << 16
		avx512bw = 1 << 30
		sha      = 1 << 29
		gfni     = 1 << 8
		savedYMM = 0x06 // SSE, AVX
		savedZMM = 0xe6 // and opmask, both halves of the ZMM registers
	)
	if top, _, _, _ := cpuid(0, 0); top < 7 {
		return false, false, false, false
	}
	_, _, features, _ := cpuid(1, 0)
	_, more, others, _ := cpuid(7, 0)
	var saved uint32
	if features&osxsave != 0 {
		saved = xgetbv()
	}
	return saved&savedZMM == savedZMM && more&avx512f != 0 && more&avx512bw != 0,
		saved&savedYMM == savedYMM && more&avx2 != 0, more&sha != 0, others&gfni != 0
}()

// absorb absorbs n consecutive blocks at each of eight addresses into the Keccak-256 states. It requires AVX-512.
//
//go:noescape
func absorb(state *[25][streams]uint64, at *[streams]*byte, n int)

// absorb4 is like absorb, but handles four addresses and half of the states. It requires AVX2.
//
//go:noescape
func absorb4(state *uint64, at *[streams / 2]*byte, n int)
