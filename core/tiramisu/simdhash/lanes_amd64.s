#include "go_asm.h"
#include "textflag.h"

// Sixteen SHA-256 hashes in parallel (FIPS 180-4, section 6.2.2). Register Zi holds one word of all sixteen states or
// messages.
//   Z0-Z7    a to h          Z8-Z13  scratch          Z14  the prefixes, until the first block has them
//   Z15      byte order      Z16-Z31 the message schedule, a ring of sixteen words

DATA swap<>+0(SB)/8, $0x0405060700010203
DATA swap<>+8(SB)/8, $0x0c0d0e0f08090a0b
GLOBL swap<>(SB), RODATA|NOPTR, $16

DATA k<>+0(SB)/8, $0x71374491428a2f98
DATA k<>+8(SB)/8, $0xe9b5dba5b5c0fbcf
DATA k<>+16(SB)/8, $0x59f111f13956c25b
DATA k<>+24(SB)/8, $0xab1c5ed5923f82a4
DATA k<>+32(SB)/8, $0x12835b01d807aa98
DATA k<>+40(SB)/8, $0x550c7dc3243185be
DATA k<>+48(SB)/8, $0x80deb1fe72be5d74
DATA k<>+56(SB)/8, $0xc19bf1749bdc06a7
DATA k<>+64(SB)/8, $0xefbe4786e49b69c1
DATA k<>+72(SB)/8, $0x240ca1cc0fc19dc6
DATA k<>+80(SB)/8, $0x4a7484aa2de92c6f
DATA k<>+88(SB)/8, $0x76f988da5cb0a9dc
DATA k<>+96(SB)/8, $0xa831c66d983e5152
DATA k<>+104(SB)/8, $0xbf597fc7b00327c8
DATA k<>+112(SB)/8, $0xd5a79147c6e00bf3
DATA k<>+120(SB)/8, $0x1429296706ca6351
DATA k<>+128(SB)/8, $0x2e1b213827b70a85
DATA k<>+136(SB)/8, $0x53380d134d2c6dfc
DATA k<>+144(SB)/8, $0x766a0abb650a7354
DATA k<>+152(SB)/8, $0x92722c8581c2c92e
DATA k<>+160(SB)/8, $0xa81a664ba2bfe8a1
DATA k<>+168(SB)/8, $0xc76c51a3c24b8b70
DATA k<>+176(SB)/8, $0xd6990624d192e819
DATA k<>+184(SB)/8, $0x106aa070f40e3585
DATA k<>+192(SB)/8, $0x1e376c0819a4c116
DATA k<>+200(SB)/8, $0x34b0bcb52748774c
DATA k<>+208(SB)/8, $0x4ed8aa4a391c0cb3
DATA k<>+216(SB)/8, $0x682e6ff35b9cca4f
DATA k<>+224(SB)/8, $0x78a5636f748f82ee
DATA k<>+232(SB)/8, $0x8cc7020884c87814
DATA k<>+240(SB)/8, $0xa4506ceb90befffa
DATA k<>+248(SB)/8, $0xc67178f2bef9a3f7
GLOBL k<>(SB), RODATA|NOPTR, $256

// LOAD reads the block of SIMD lane i as big-endian words. The prefix shifts every block by one byte. The mask K1
// excludes the byte before the message, so that it is never read.
#define LOAD(i, z) \
	MOVQ       (i*8)(SI), AX       \
	VMOVDQU8.Z -1(AX)(DX*1), K1, z \
	VPSHUFB    Z15, z, z

// ROWS transposes four rows inside each 128-bit lane.
#define ROWS(a, b, c, d) \
	VPUNPCKLDQ  b, a, Z8    \
	VPUNPCKHDQ  b, a, Z9    \
	VPUNPCKLDQ  d, c, Z10   \
	VPUNPCKHDQ  d, c, Z11   \
	VPUNPCKLQDQ Z10, Z8, a  \
	VPUNPCKHQDQ Z10, Z8, b  \
	VPUNPCKLQDQ Z11, Z9, c  \
	VPUNPCKHQDQ Z11, Z9, d

// COLUMNS transposes the 128-bit lanes of four rows.
#define COLUMNS(a, b, c, d) \
	VSHUFI32X4 $0x44, b, a, Z8    \
	VSHUFI32X4 $0xee, b, a, Z9    \
	VSHUFI32X4 $0x44, d, c, Z10   \
	VSHUFI32X4 $0xee, d, c, Z11   \
	VSHUFI32X4 $0x88, Z10, Z8, a  \
	VSHUFI32X4 $0xdd, Z10, Z8, b  \
	VSHUFI32X4 $0x88, Z11, Z9, c  \
	VSHUFI32X4 $0xdd, Z11, Z9, d

// ROUND performs one round. The ternary logic codes are 0x96 for xor, 0xca for choice and 0xe8 for majority.
#define ROUND(t, a, b, c, d, e, f, g, h, w) \
	VPADDD.BCST (t*4)(BX), w, Z8   \
	VPRORD      $6, e, Z9          \
	VPRORD      $11, e, Z10        \
	VPRORD      $25, e, Z11        \
	VMOVDQA32   e, Z12             \
	VPADDD      Z8, h, h           \
	VPTERNLOGD  $0x96, Z10, Z11, Z9 \
	VPTERNLOGD  $0xca, g, f, Z12   \
	VPADDD      Z12, h, h          \
	VPADDD      Z9, h, h           \
	VPRORD      $2, a, Z9          \
	VPRORD      $13, a, Z10        \
	VPRORD      $22, a, Z11        \
	VMOVDQA32   a, Z12             \
	VPADDD      h, d, d            \
	VPTERNLOGD  $0x96, Z10, Z11, Z9 \
	VPTERNLOGD  $0xe8, c, b, Z12   \
	VPADDD      Z9, Z12, Z12       \
	VPADDD      Z12, h, h

// NEXT turns word t of the schedule into word t+16.
#define NEXT(w0, w1, w9, w14) \
	VPRORD     $7, w1, Z8          \
	VPRORD     $18, w1, Z9         \
	VPSRLD     $3, w1, Z10         \
	VPRORD     $17, w14, Z11       \
	VPRORD     $19, w14, Z12       \
	VPSRLD     $10, w14, Z13       \
	VPADDD     w9, w0, w0          \
	VPTERNLOGD $0x96, Z9, Z10, Z8  \
	VPTERNLOGD $0x96, Z12, Z13, Z11 \
	VPADDD     Z8, w0, w0          \
	VPADDD     Z11, w0, w0

// TRANSPOSE converts between one block per register and one word of all 16 blocks per register.
#define TRANSPOSE \
	ROWS(Z16, Z17, Z18, Z19)    \
	ROWS(Z20, Z21, Z22, Z23)    \
	ROWS(Z24, Z25, Z26, Z27)    \
	ROWS(Z28, Z29, Z30, Z31)    \
	COLUMNS(Z16, Z20, Z24, Z28) \
	COLUMNS(Z17, Z21, Z25, Z29) \
	COLUMNS(Z18, Z22, Z26, Z30) \
	COLUMNS(Z19, Z23, Z27, Z31)

#define SETSTATE(i, z) \
	VPBROADCASTD ·initial+(i*4)(SB), z \
	VMOVDQU32    z, (i*64)(R9)

#define ADDSTATE(i, z) \
	VPADDD    (i*64)(R9), z, z \
	VMOVDQU32 z, (i*64)(R9)

#define STORE(i, z) \
	MOVQ      (lanes_sum+i*8)(DI), AX \
	VMOVDQU32 z, K2, (AX)

// func sixteen(l *lanes, size int)
TEXT ·sixteen(SB), 0, $576-16
	LEAQ            63(SP), R9 // cache-aligned space for the state before each block
	ANDQ            $~63, R9
	MOVQ            l+0(FP), DI
	MOVQ            size+8(FP), CX
	LEAQ            lanes_message(DI), SI
	XORQ            DX, DX
	MOVQ            $-2, AX
	KMOVQ           AX, K1
	VBROADCASTI32X4 swap<>(SB), Z15
	VMOVDQU32       lanes_first(DI), Z14
	SETSTATE(0, Z0)
	SETSTATE(1, Z1)
	SETSTATE(2, Z2)
	SETSTATE(3, Z3)
	SETSTATE(4, Z4)
	SETSTATE(5, Z5)
	SETSTATE(6, Z6)
	SETSTATE(7, Z7)

inside:
	LOAD(0, Z16)
	LOAD(1, Z17)
	LOAD(2, Z18)
	LOAD(3, Z19)
	LOAD(4, Z20)
	LOAD(5, Z21)
	LOAD(6, Z22)
	LOAD(7, Z23)
	LOAD(8, Z24)
	LOAD(9, Z25)
	LOAD(10, Z26)
	LOAD(11, Z27)
	LOAD(12, Z28)
	LOAD(13, Z29)
	LOAD(14, Z30)
	LOAD(15, Z31)
	TRANSPOSE
	VPORD  Z14, Z16, Z16
	VPXORD Z14, Z14, Z14
	KXNORQ K1, K1, K1

compress:
	LEAQ k<>(SB), BX
	MOVQ $3, R8

rounds:
	ROUND(0, Z0, Z1, Z2, Z3, Z4, Z5, Z6, Z7, Z16)
	NEXT(Z16, Z17, Z25, Z30)
	ROUND(1, Z7, Z0, Z1, Z2, Z3, Z4, Z5, Z6, Z17)
	NEXT(Z17, Z18, Z26, Z31)
	ROUND(2, Z6, Z7, Z0, Z1, Z2, Z3, Z4, Z5, Z18)
	NEXT(Z18, Z19, Z27, Z16)
	ROUND(3, Z5, Z6, Z7, Z0, Z1, Z2, Z3, Z4, Z19)
	NEXT(Z19, Z20, Z28, Z17)
	ROUND(4, Z4, Z5, Z6, Z7, Z0, Z1, Z2, Z3, Z20)
	NEXT(Z20, Z21, Z29, Z18)
	ROUND(5, Z3, Z4, Z5, Z6, Z7, Z0, Z1, Z2, Z21)
	NEXT(Z21, Z22, Z30, Z19)
	ROUND(6, Z2, Z3, Z4, Z5, Z6, Z7, Z0, Z1, Z22)
	NEXT(Z22, Z23, Z31, Z20)
	ROUND(7, Z1, Z2, Z3, Z4, Z5, Z6, Z7, Z0, Z23)
	NEXT(Z23, Z24, Z16, Z21)
	ROUND(8, Z0, Z1, Z2, Z3, Z4, Z5, Z6, Z7, Z24)
	NEXT(Z24, Z25, Z17, Z22)
	ROUND(9, Z7, Z0, Z1, Z2, Z3, Z4, Z5, Z6, Z25)
	NEXT(Z25, Z26, Z18, Z23)
	ROUND(10, Z6, Z7, Z0, Z1, Z2, Z3, Z4, Z5, Z26)
	NEXT(Z26, Z27, Z19, Z24)
	ROUND(11, Z5, Z6, Z7, Z0, Z1, Z2, Z3, Z4, Z27)
	NEXT(Z27, Z28, Z20, Z25)
	ROUND(12, Z4, Z5, Z6, Z7, Z0, Z1, Z2, Z3, Z28)
	NEXT(Z28, Z29, Z21, Z26)
	ROUND(13, Z3, Z4, Z5, Z6, Z7, Z0, Z1, Z2, Z29)
	NEXT(Z29, Z30, Z22, Z27)
	ROUND(14, Z2, Z3, Z4, Z5, Z6, Z7, Z0, Z1, Z30)
	NEXT(Z30, Z31, Z23, Z28)
	ROUND(15, Z1, Z2, Z3, Z4, Z5, Z6, Z7, Z0, Z31)
	NEXT(Z31, Z16, Z24, Z29)
	ADDQ $64, BX
	DECQ R8
	JNZ  rounds

	ROUND(0, Z0, Z1, Z2, Z3, Z4, Z5, Z6, Z7, Z16)
	ROUND(1, Z7, Z0, Z1, Z2, Z3, Z4, Z5, Z6, Z17)
	ROUND(2, Z6, Z7, Z0, Z1, Z2, Z3, Z4, Z5, Z18)
	ROUND(3, Z5, Z6, Z7, Z0, Z1, Z2, Z3, Z4, Z19)
	ROUND(4, Z4, Z5, Z6, Z7, Z0, Z1, Z2, Z3, Z20)
	ROUND(5, Z3, Z4, Z5, Z6, Z7, Z0, Z1, Z2, Z21)
	ROUND(6, Z2, Z3, Z4, Z5, Z6, Z7, Z0, Z1, Z22)
	ROUND(7, Z1, Z2, Z3, Z4, Z5, Z6, Z7, Z0, Z23)
	ROUND(8, Z0, Z1, Z2, Z3, Z4, Z5, Z6, Z7, Z24)
	ROUND(9, Z7, Z0, Z1, Z2, Z3, Z4, Z5, Z6, Z25)
	ROUND(10, Z6, Z7, Z0, Z1, Z2, Z3, Z4, Z5, Z26)
	ROUND(11, Z5, Z6, Z7, Z0, Z1, Z2, Z3, Z4, Z27)
	ROUND(12, Z4, Z5, Z6, Z7, Z0, Z1, Z2, Z3, Z28)
	ROUND(13, Z3, Z4, Z5, Z6, Z7, Z0, Z1, Z2, Z29)
	ROUND(14, Z2, Z3, Z4, Z5, Z6, Z7, Z0, Z1, Z30)
	ROUND(15, Z1, Z2, Z3, Z4, Z5, Z6, Z7, Z0, Z31)
	ADDSTATE(0, Z0)
	ADDSTATE(1, Z1)
	ADDSTATE(2, Z2)
	ADDSTATE(3, Z3)
	ADDSTATE(4, Z4)
	ADDSTATE(5, Z5)
	ADDSTATE(6, Z6)
	ADDSTATE(7, Z7)
	ADDQ $64, DX
	CMPQ DX, CX
	JB   inside
	JA   summed

	// the last block: a byte of the message, the padding, the length in bits
	VMOVDQU32    lanes_last(DI), Z16
	VPXORD       Z17, Z17, Z17
	VPXORD       Z18, Z18, Z18
	VPXORD       Z19, Z19, Z19
	VPXORD       Z20, Z20, Z20
	VPXORD       Z21, Z21, Z21
	VPXORD       Z22, Z22, Z22
	VPXORD       Z23, Z23, Z23
	VPXORD       Z24, Z24, Z24
	VPXORD       Z25, Z25, Z25
	VPXORD       Z26, Z26, Z26
	VPXORD       Z27, Z27, Z27
	VPXORD       Z28, Z28, Z28
	VPXORD       Z29, Z29, Z29
	VPXORD       Z30, Z30, Z30
	LEAQ         8(CX*8), AX
	VPBROADCASTD AX, Z31
	JMP          compress

summed:
	VPSHUFB Z15, Z0, Z16
	VPSHUFB Z15, Z1, Z17
	VPSHUFB Z15, Z2, Z18
	VPSHUFB Z15, Z3, Z19
	VPSHUFB Z15, Z4, Z20
	VPSHUFB Z15, Z5, Z21
	VPSHUFB Z15, Z6, Z22
	VPSHUFB Z15, Z7, Z23
	TRANSPOSE
	MOVL  $0xff, AX
	KMOVW AX, K2
	STORE(0, Z16)
	STORE(1, Z17)
	STORE(2, Z18)
	STORE(3, Z19)
	STORE(4, Z20)
	STORE(5, Z21)
	STORE(6, Z22)
	STORE(7, Z23)
	STORE(8, Z24)
	STORE(9, Z25)
	STORE(10, Z26)
	STORE(11, Z27)
	STORE(12, Z28)
	STORE(13, Z29)
	STORE(14, Z30)
	STORE(15, Z31)
	VZEROUPPER
	RET

// func cpuid(leaf, sub uint32) (eax, ebx, ecx, edx uint32)
TEXT ·cpuid(SB), NOSPLIT, $0-24
	MOVL leaf+0(FP), AX
	MOVL sub+4(FP), CX
	CPUID
	MOVL AX, eax+8(FP)
	MOVL BX, ebx+12(FP)
	MOVL CX, ecx+16(FP)
	MOVL DX, edx+20(FP)
	RET

// func xgetbv() (eax uint32)
TEXT ·xgetbv(SB), NOSPLIT, $0-4
	XORL CX, CX
	XGETBV
	MOVL AX, eax+0(FP)
	RET

// Two SHA-256 compressions interleaved with the SHA extensions. Each instruction depends on the previous one, so
// the second message fills the idle cycles. These instructions order a state as F E B A H G D C.
//   X1, X2   state of the first message      X3-X6  its schedule, a ring of four times four words
//   X7, X8   state of the second             X9-X12 its schedule
//   X0       words of a round                X13    scratch      X14    byte order

#define READ(at, m) \
	MOVOU  at, m  \
	PSHUFB X14, m

// FOUR does four rounds with the words m.
#define FOUR(i, abef, cdgh, m) \
	MOVOU       ((i)*16)(BX), X0\
	PADDD       m, X0           \
	SHA256RNDS2 X0, abef, cdgh  \
	PSHUFD      $0x0e, X0, X0   \
	SHA256RNDS2 X0, cdgh, abef

// EXPAND replaces the oldest four words, a, by the next ones.
#define EXPAND(a, b, c, d) \
	SHA256MSG1 b, a        \
	MOVO       d, X13      \
	PALIGNR    $4, c, X13  \
	PADDD      X13, a      \
	SHA256MSG2 d, a

#define BOTH(i, m, n) \
	FOUR(i, X1, X2, m) \
	FOUR(i, X7, X8, n)

#define SIXTEEN(i) \
	EXPAND(X3, X4, X5, X6)      \
	EXPAND(X9, X10, X11, X12)   \
	BOTH(i, X3, X9)           \
	EXPAND(X4, X5, X6, X3)      \
	EXPAND(X10, X11, X12, X9)   \
	BOTH(i+1, X4, X10)        \
	EXPAND(X5, X6, X3, X4)      \
	EXPAND(X11, X12, X9, X10)   \
	BOTH(i+2, X5, X11)        \
	EXPAND(X6, X3, X4, X5)      \
	EXPAND(X12, X9, X10, X11)   \
	BOTH(i+3, X6, X12)

// func pair(state *[2][8]uint32, first, second *byte, n int)
TEXT ·pair(SB), NOSPLIT, $0-32
	MOVQ  state+0(FP), DI
	MOVQ  first+8(FP), SI
	MOVQ  second+16(FP), DX
	MOVQ  n+24(FP), CX
	LEAQ  k<>(SB), BX
	MOVOU swap<>(SB), X14
	MOVOU 0(DI), X1
	MOVOU 16(DI), X2
	MOVOU 32(DI), X7
	MOVOU 48(DI), X8

pairs:
	READ(0(SI), X3)
	READ(0(DX), X9)
	BOTH(0, X3, X9)
	READ(16(SI), X4)
	READ(16(DX), X10)
	BOTH(1, X4, X10)
	READ(32(SI), X5)
	READ(32(DX), X11)
	BOTH(2, X5, X11)
	READ(48(SI), X6)
	READ(48(DX), X12)
	BOTH(3, X6, X12)
	SIXTEEN(4)
	SIXTEEN(8)
	SIXTEEN(12)
	MOVOU 0(DI), X0
	PADDD X0, X1
	MOVOU 16(DI), X0
	PADDD X0, X2
	MOVOU 32(DI), X0
	PADDD X0, X7
	MOVOU 48(DI), X0
	PADDD X0, X8
	MOVOU X1, 0(DI)
	MOVOU X2, 16(DI)
	MOVOU X7, 32(DI)
	MOVOU X8, 48(DI)
	ADDQ  $64, SI
	ADDQ  $64, DX
	DECQ  CX
	JNZ   pairs
	RET
