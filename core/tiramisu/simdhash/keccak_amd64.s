#include "funcdata.h"
#include "textflag.h"

// Eight Keccak-f[1600] permutations in parallel (FIPS 202, section 3). Register Zi holds word i of all eight states,
// which is A[x, y] with i = x + 5y.
//   Z0-Z24   the states      Z25-Z31 scratch

DATA rc<>+0(SB)/8, $0x0000000000000001
DATA rc<>+8(SB)/8, $0x0000000000008082
DATA rc<>+16(SB)/8, $0x800000000000808a
DATA rc<>+24(SB)/8, $0x8000000080008000
DATA rc<>+32(SB)/8, $0x000000000000808b
DATA rc<>+40(SB)/8, $0x0000000080000001
DATA rc<>+48(SB)/8, $0x8000000080008081
DATA rc<>+56(SB)/8, $0x8000000000008009
DATA rc<>+64(SB)/8, $0x000000000000008a
DATA rc<>+72(SB)/8, $0x0000000000000088
DATA rc<>+80(SB)/8, $0x0000000080008009
DATA rc<>+88(SB)/8, $0x000000008000000a
DATA rc<>+96(SB)/8, $0x000000008000808b
DATA rc<>+104(SB)/8, $0x800000000000008b
DATA rc<>+112(SB)/8, $0x8000000000008089
DATA rc<>+120(SB)/8, $0x8000000000008003
DATA rc<>+128(SB)/8, $0x8000000000008002
DATA rc<>+136(SB)/8, $0x8000000000000080
DATA rc<>+144(SB)/8, $0x000000000000800a
DATA rc<>+152(SB)/8, $0x800000008000000a
DATA rc<>+160(SB)/8, $0x8000000080008081
DATA rc<>+168(SB)/8, $0x8000000000008080
DATA rc<>+176(SB)/8, $0x0000000080000001
DATA rc<>+184(SB)/8, $0x8000000080008008
GLOBL rc<>(SB), RODATA|NOPTR, $192

// LOAD8 reads eight words at an offset into each stream's block. TRANSPOSE then moves the first word of every stream
// into a, the second word into b, and so on.
#define LOAD8(off, a, b, c, d, e, f, g, h) \
	MOVQ      0(SI), AX            \
	VMOVDQU64 off(AX)(DX*1), a     \
	MOVQ      8(SI), AX            \
	VMOVDQU64 off(AX)(DX*1), b     \
	MOVQ      16(SI), AX           \
	VMOVDQU64 off(AX)(DX*1), c     \
	MOVQ      24(SI), AX           \
	VMOVDQU64 off(AX)(DX*1), d     \
	MOVQ      32(SI), AX           \
	VMOVDQU64 off(AX)(DX*1), e     \
	MOVQ      40(SI), AX           \
	VMOVDQU64 off(AX)(DX*1), f     \
	MOVQ      48(SI), AX           \
	VMOVDQU64 off(AX)(DX*1), g     \
	MOVQ      56(SI), AX           \
	VMOVDQU64 off(AX)(DX*1), h

#define PAIR(a, b) \
	VPUNPCKLQDQ b, a, Z24 \
	VPUNPCKHQDQ b, a, b   \
	VMOVDQA64   Z24, a

// QUARTERS transposes the 128-bit quarters of four rows.
#define QUARTERS(a, b, c, d) \
	VSHUFI64X2 $0x44, b, a, Z24    \
	VSHUFI64X2 $0xee, b, a, Z25    \
	VSHUFI64X2 $0x44, d, c, Z26    \
	VSHUFI64X2 $0xee, d, c, Z27    \
	VSHUFI64X2 $0x88, Z26, Z24, a  \
	VSHUFI64X2 $0xdd, Z26, Z24, b  \
	VSHUFI64X2 $0x88, Z27, Z25, c  \
	VSHUFI64X2 $0xdd, Z27, Z25, d

// After it, a holds word 0, b word 1, c word 2 and so on.
#define TRANSPOSE(a, b, c, d, e, f, g, h) \
	PAIR(a, b)            \
	PAIR(c, d)            \
	PAIR(e, f)            \
	PAIR(g, h)            \
	QUARTERS(a, c, e, g)  \
	QUARTERS(b, d, f, h)

#define ABSORB(i, z) VPXORQ (i*64)(DI), z, z

// COLUMN computes the parity of a column. The ternary logic code 0x96 is a three-way xor.
#define COLUMN(a, b, c, d, e, p) \
	VMOVDQA64  a, p           \
	VPTERNLOGQ $0x96, b, c, p \
	VPTERNLOGQ $0x96, d, e, p

// MIX xors a column with the previous column's parity, and with the next column's parity rotated by one bit (theta).
#define MIX(before, behind, v, w, x, y, z) \
	VPROLQ     $1, behind, Z30       \
	VPTERNLOGQ $0x96, before, Z30, v \
	VPTERNLOGQ $0x96, before, Z30, w \
	VPTERNLOGQ $0x96, before, Z30, x \
	VPTERNLOGQ $0x96, before, Z30, y \
	VPTERNLOGQ $0x96, before, Z30, z

// CHI applies chi to one row. The ternary logic code 0xd2 is a xor (not b and c).
#define CHI(a, b, c, d, e) \
	VMOVDQA64  a, Z25           \
	VMOVDQA64  b, Z26           \
	VPTERNLOGQ $0xd2, c, b, a   \
	VPTERNLOGQ $0xd2, d, c, b   \
	VPTERNLOGQ $0xd2, e, d, c   \
	VPTERNLOGQ $0xd2, Z25, e, d \
	VPTERNLOGQ $0xd2, Z26, Z25, e

// func absorb(state *[25][streams]uint64, at *[streams]*byte, n int)
TEXT ·absorb(SB), NOSPLIT, $0-24
	MOVQ state+0(FP), DI
	MOVQ at+8(FP), SI
	MOVQ n+16(FP), CX
	XORQ DX, DX

block:
	LOAD8(0, Z0, Z1, Z2, Z3, Z4, Z5, Z6, Z7)
	TRANSPOSE(Z0, Z1, Z2, Z3, Z4, Z5, Z6, Z7)
	LOAD8(64, Z8, Z9, Z10, Z11, Z12, Z13, Z14, Z15)
	TRANSPOSE(Z8, Z9, Z10, Z11, Z12, Z13, Z14, Z15)
	VMOVDQU64 0(SI), Z24
	KXNORW K1, K1, K1
	VPXORQ Z16, Z16, Z16
	VPGATHERQQ 128(DX)(Z24*1), K1, Z16
	ABSORB(0, Z0)
	ABSORB(1, Z1)
	ABSORB(2, Z2)
	ABSORB(3, Z3)
	ABSORB(4, Z4)
	ABSORB(5, Z5)
	ABSORB(6, Z6)
	ABSORB(7, Z7)
	ABSORB(8, Z8)
	ABSORB(9, Z9)
	ABSORB(10, Z10)
	ABSORB(11, Z11)
	ABSORB(12, Z12)
	ABSORB(13, Z13)
	ABSORB(14, Z14)
	ABSORB(15, Z15)
	ABSORB(16, Z16)
	VMOVDQU64 1088(DI), Z17
	VMOVDQU64 1152(DI), Z18
	VMOVDQU64 1216(DI), Z19
	VMOVDQU64 1280(DI), Z20
	VMOVDQU64 1344(DI), Z21
	VMOVDQU64 1408(DI), Z22
	VMOVDQU64 1472(DI), Z23
	VMOVDQU64 1536(DI), Z24
	LEAQ rc<>(SB), BX
	MOVQ $24, R8

round:
	COLUMN(Z0, Z5, Z10, Z15, Z20, Z25)
	COLUMN(Z1, Z6, Z11, Z16, Z21, Z26)
	COLUMN(Z2, Z7, Z12, Z17, Z22, Z27)
	COLUMN(Z3, Z8, Z13, Z18, Z23, Z28)
	COLUMN(Z4, Z9, Z14, Z19, Z24, Z29)
	MIX(Z29, Z26, Z0, Z5, Z10, Z15, Z20)
	MIX(Z25, Z27, Z1, Z6, Z11, Z16, Z21)
	MIX(Z26, Z28, Z2, Z7, Z12, Z17, Z22)
	MIX(Z27, Z29, Z3, Z8, Z13, Z18, Z23)
	MIX(Z28, Z25, Z4, Z9, Z14, Z19, Z24)

	VMOVDQA64 Z1, Z28 // rho and pi: rotate every word and move it to its new position
	VPROLQ $44, Z6, Z1
	VPROLQ $20, Z9, Z6
	VPROLQ $61, Z22, Z9
	VPROLQ $39, Z14, Z22
	VPROLQ $18, Z20, Z14
	VPROLQ $62, Z2, Z20
	VPROLQ $43, Z12, Z2
	VPROLQ $25, Z13, Z12
	VPROLQ $8, Z19, Z13
	VPROLQ $56, Z23, Z19
	VPROLQ $41, Z15, Z23
	VPROLQ $27, Z4, Z15
	VPROLQ $14, Z24, Z4
	VPROLQ $2, Z21, Z24
	VPROLQ $55, Z8, Z21
	VPROLQ $45, Z16, Z8
	VPROLQ $36, Z5, Z16
	VPROLQ $28, Z3, Z5
	VPROLQ $21, Z18, Z3
	VPROLQ $15, Z17, Z18
	VPROLQ $10, Z11, Z17
	VPROLQ $6, Z7, Z11
	VPROLQ $3, Z10, Z7
	VPROLQ $1, Z28, Z10

	CHI(Z0, Z1, Z2, Z3, Z4)
	CHI(Z5, Z6, Z7, Z8, Z9)
	CHI(Z10, Z11, Z12, Z13, Z14)
	CHI(Z15, Z16, Z17, Z18, Z19)
	CHI(Z20, Z21, Z22, Z23, Z24)
	VPXORQ.BCST (BX), Z0, Z0
	ADDQ $8, BX
	DECQ R8
	JNZ  round

	VMOVDQU64 Z0, 0(DI)
	VMOVDQU64 Z1, 64(DI)
	VMOVDQU64 Z2, 128(DI)
	VMOVDQU64 Z3, 192(DI)
	VMOVDQU64 Z4, 256(DI)
	VMOVDQU64 Z5, 320(DI)
	VMOVDQU64 Z6, 384(DI)
	VMOVDQU64 Z7, 448(DI)
	VMOVDQU64 Z8, 512(DI)
	VMOVDQU64 Z9, 576(DI)
	VMOVDQU64 Z10, 640(DI)
	VMOVDQU64 Z11, 704(DI)
	VMOVDQU64 Z12, 768(DI)
	VMOVDQU64 Z13, 832(DI)
	VMOVDQU64 Z14, 896(DI)
	VMOVDQU64 Z15, 960(DI)
	VMOVDQU64 Z16, 1024(DI)
	VMOVDQU64 Z17, 1088(DI)
	VMOVDQU64 Z18, 1152(DI)
	VMOVDQU64 Z19, 1216(DI)
	VMOVDQU64 Z20, 1280(DI)
	VMOVDQU64 Z21, 1344(DI)
	VMOVDQU64 Z22, 1408(DI)
	VMOVDQU64 Z23, 1472(DI)
	VMOVDQU64 Z24, 1536(DI)
	ADDQ $136, DX
	DECQ CX
	JNZ  block
	VZEROUPPER
	RET

// Four permutations in parallel, for processors without AVX-512. The states do not fit in 16 registers, so each round
// reads them from one buffer and writes them to another.
//   Y0-Y4 parities of the columns     Y5-Y9 theta values of the columns      Y10-Y14 a row      Y15 scratch

DATA by8<>+0(SB)/8, $0x0605040302010007
DATA by8<>+8(SB)/8, $0x0e0d0c0b0a09080f
DATA by8<>+16(SB)/8, $0x0605040302010007
DATA by8<>+24(SB)/8, $0x0e0d0c0b0a09080f
GLOBL by8<>(SB), RODATA|NOPTR, $32

DATA by56<>+0(SB)/8, $0x0007060504030201
DATA by56<>+8(SB)/8, $0x080f0e0d0c0b0a09
DATA by56<>+16(SB)/8, $0x0007060504030201
DATA by56<>+24(SB)/8, $0x080f0e0d0c0b0a09
GLOBL by56<>(SB), RODATA|NOPTR, $32

// AHEAD prefetches a stream's next block while the current one is permuted.
#define AHEAD(at) \
	PREFETCHT0 192(at)(DX*1) \
	PREFETCHT0 256(at)(DX*1) \
	PREFETCHT0 320(at)(DX*1)

// TAKE4 absorbs four words at an offset into each stream's block, starting at the given word of the states.
#define TAKE4(off, word) \
	VMOVDQU     off(R10)(DX*1), Y0  \
	VMOVDQU     off(R11)(DX*1), Y1  \
	VMOVDQU     off(R12)(DX*1), Y2  \
	VMOVDQU     off(R13)(DX*1), Y3  \
	VPUNPCKLQDQ Y1, Y0, Y4          \
	VPUNPCKHQDQ Y1, Y0, Y5          \
	VPUNPCKLQDQ Y3, Y2, Y6          \
	VPUNPCKHQDQ Y3, Y2, Y7          \
	VPERM2I128  $0x20, Y6, Y4, Y0   \
	VPERM2I128  $0x20, Y7, Y5, Y1   \
	VPERM2I128  $0x31, Y6, Y4, Y2   \
	VPERM2I128  $0x31, Y7, Y5, Y3   \
	VPXOR       (word*32)(SI), Y0, Y0    \
	VPXOR       (word*32+32)(SI), Y1, Y1  \
	VPXOR       (word*32+64)(SI), Y2, Y2 \
	VPXOR       (word*32+96)(SI), Y3, Y3 \
	VMOVDQU     Y0, (word*32)(SI)        \
	VMOVDQU     Y1, (word*32+32)(SI)     \
	VMOVDQU     Y2, (word*32+64)(SI)    \
	VMOVDQU     Y3, (word*32+96)(SI)

#define COLUMN4(from, x, p) \
	VMOVDQU (x*32)(from), p         \
	VPXOR   (x*32+160)(from), p, p  \
	VPXOR   (x*32+320)(from), p, p  \
	VPXOR   (x*32+480)(from), p, p  \
	VPXOR   (x*32+640)(from), p, p

#define MIXER4(before, behind, d) \
	VPADDQ behind, behind, d      \
	VPSRLQ $63, behind, Y15       \
	VPXOR  Y15, d, d              \
	VPXOR  before, d, d

// TURN4 applies theta, rho and pi to one word.
#define TURN4(from, i, d, r, b) \
	VPXOR  (i*32)(from), d, b  \
	VPSLLQ $r, b, Y15          \
	VPSRLQ $(64-r), b, b       \
	VPOR   Y15, b, b

// BYTES4 is like TURN4, for rotations by whole bytes.
#define BYTES4(from, i, d, order, b) \
	VPXOR   (i*32)(from), d, b \
	VPSHUFB order, b, b

#define CHI4(a, b, c, t) \
	VPANDN c, b, t \
	VPXOR  a, t, t

// FIRST4 writes the first row of the next states, including iota. It also starts accumulating their parities,
// because reading the rows back from memory would stall the next round.
#define FIRST4(to) \
	VPBROADCASTQ (BX), Y15    \
	ADDQ    $8, BX            \
	CHI4(Y10, Y11, Y12, Y0)   \
	CHI4(Y11, Y12, Y13, Y1)   \
	CHI4(Y12, Y13, Y14, Y2)   \
	CHI4(Y13, Y14, Y10, Y3)   \
	CHI4(Y14, Y10, Y11, Y4)   \
	VPXOR   Y15, Y0, Y0       \
	VMOVDQU Y0, 0(to)         \
	VMOVDQU Y1, 32(to)        \
	VMOVDQU Y2, 64(to)        \
	VMOVDQU Y3, 96(to)        \
	VMOVDQU Y4, 128(to)

#define WORD4(a, b, c, at, parity) \
	CHI4(a, b, c, Y15) \
	VMOVDQU Y15, at    \
	VPXOR   Y15, parity, parity

// ROW4 writes one of the remaining rows.
#define ROW4(to, i) \
	WORD4(Y10, Y11, Y12, (i*32)(to), Y0)    \
	WORD4(Y11, Y12, Y13, (i*32+32)(to), Y1) \
	WORD4(Y12, Y13, Y14, (i*32+64)(to), Y2) \
	WORD4(Y13, Y14, Y10, (i*32+96)(to), Y3) \
	WORD4(Y14, Y10, Y11, (i*32+128)(to), Y4)

#define ROUND4(from, to) \
	MIXER4(Y4, Y1, Y5)             \
	MIXER4(Y0, Y2, Y6)             \
	MIXER4(Y1, Y3, Y7)             \
	MIXER4(Y2, Y4, Y8)             \
	MIXER4(Y3, Y0, Y9)             \
	VPXOR   0(from), Y5, Y10       \
	TURN4(from, 6, Y6, 44, Y11)    \
	TURN4(from, 12, Y7, 43, Y12)   \
	TURN4(from, 18, Y8, 21, Y13)   \
	TURN4(from, 24, Y9, 14, Y14)   \
	FIRST4(to)                     \
	TURN4(from, 3, Y8, 28, Y10)    \
	TURN4(from, 9, Y9, 20, Y11)    \
	TURN4(from, 10, Y5, 3, Y12)    \
	TURN4(from, 16, Y6, 45, Y13)   \
	TURN4(from, 22, Y7, 61, Y14)   \
	ROW4(to, 5)                    \
	TURN4(from, 1, Y6, 1, Y10)     \
	TURN4(from, 7, Y7, 6, Y11)     \
	TURN4(from, 13, Y8, 25, Y12)   \
	BYTES4(from, 19, Y9, by8<>(SB), Y13) \
	TURN4(from, 20, Y5, 18, Y14)   \
	ROW4(to, 10)                   \
	TURN4(from, 4, Y9, 27, Y10)    \
	TURN4(from, 5, Y5, 36, Y11)    \
	TURN4(from, 11, Y6, 10, Y12)   \
	TURN4(from, 17, Y7, 15, Y13)   \
	BYTES4(from, 23, Y8, by56<>(SB), Y14) \
	ROW4(to, 15)                   \
	TURN4(from, 2, Y7, 62, Y10)    \
	TURN4(from, 8, Y8, 55, Y11)    \
	TURN4(from, 14, Y9, 39, Y12)   \
	TURN4(from, 15, Y5, 41, Y13)   \
	TURN4(from, 21, Y6, 2, Y14)    \
	ROW4(to, 20)

// FIVE copies rows between the caller's states and the aligned buffers.
#define FIVE(move, i) \
	move(i)   \
	move(i+1) \
	move(i+2) \
	move(i+3) \
	move(i+4)

#define FETCH(i) \
	VMOVDQU ((i)*64)(DI), Y0 \
	VMOVDQA Y0, ((i)*32)(SI)

#define STORE(i) \
	VMOVDQA ((i)*32)(SI), Y0 \
	VMOVDQU Y0, ((i)*64)(DI)

// func absorb4(state *uint64, at *[streams / 2]*byte, n int)
TEXT ·absorb4(SB), 0, $1632-24
	NO_LOCAL_POINTERS
	MOVQ state+0(FP), DI
	MOVQ at+8(FP), AX
	MOVQ n+16(FP), CX
	LEAQ area-1632(SP), SI // two buffers of 25 rows, aligned so that no row crosses a cache line
	ADDQ $31, SI
	ANDQ $~31, SI
	LEAQ 800(SI), R9
	MOVQ 0(AX), R10
	MOVQ 8(AX), R11
	MOVQ 16(AX), R12
	MOVQ 24(AX), R13
	XORQ DX, DX
	FIVE(FETCH, 0)
	FIVE(FETCH, 5)
	FIVE(FETCH, 10)
	FIVE(FETCH, 15)
	FIVE(FETCH, 20)

block4:
	TAKE4(0, 0)
	TAKE4(32, 4)
	TAKE4(64, 8)
	TAKE4(96, 12)
	AHEAD(R10)
	AHEAD(R11)
	AHEAD(R12)
	AHEAD(R13)
	MOVQ 128(R10)(DX*1), AX
	XORQ AX, 512(SI)
	MOVQ 128(R11)(DX*1), AX
	XORQ AX, 520(SI)
	MOVQ 128(R12)(DX*1), AX
	XORQ AX, 528(SI)
	MOVQ 128(R13)(DX*1), AX
	XORQ AX, 536(SI)
	LEAQ rc<>(SB), BX
	MOVQ $12, R8
	COLUMN4(SI, 0, Y0)
	COLUMN4(SI, 1, Y1)
	COLUMN4(SI, 2, Y2)
	COLUMN4(SI, 3, Y3)
	COLUMN4(SI, 4, Y4)

rounds4:
	ROUND4(SI, R9)
	ROUND4(R9, SI)
	DECQ R8
	JNZ  rounds4

	ADDQ $136, DX
	DECQ CX
	JNZ  block4
	FIVE(STORE, 0)
	FIVE(STORE, 5)
	FIVE(STORE, 10)
	FIVE(STORE, 15)
	FIVE(STORE, 20)
	VZEROUPPER
	RET
