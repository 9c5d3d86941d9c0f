package simdhash

// sixteen hashes messages of one size, a multiple of 64. It writes the sums after it has read them all.
//
//go:noescape
func sixteen(l *lanes, size int)

// pair runs SHA-256's compression over n consecutive blocks at each of two addresses, with the instructions that
// extended stands for. A state is in the order of pairWords.
//
//go:noescape
func pair(state *[2][8]uint32, first, second *byte, n int)

// cpuid and xgetbv ask the processor what it has and the operating system what it saves.
//
//go:noescape
func cpuid(leaf, sub uint32) (eax, ebx, ecx, edx uint32)

//go:noescape
func xgetbv() (eax uint32)

// wide says that AVX-512 F and BW are there and that their registers survive a task switch, halfWide that
// AVX2 is and its do, extended that crypto/sha256 has instructions of its own, galois that bytes are multiplied in
// GF(2^8) by one.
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

// absorb takes n consecutive blocks at each of the eight addresses into the states of Keccak-256.
//
//go:noescape
func absorb(state *[25][streams]uint64, at *[streams]*byte, n int)

// absorb4 does it for four addresses, one half of the states.
//
//go:noescape
func absorb4(state *uint64, at *[streams / 2]*byte, n int)
