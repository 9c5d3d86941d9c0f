#include "textflag.h"

// Y13, Y14 the factor's products with low and high halves of bytes      Y15 0x0f in every byte
// SI low      DX high      AX offset

#define FACTOR \
	VBROADCASTI128 (AX), Y13   \
	VBROADCASTI128 16(AX), Y14 \
	MOVQ           $15, AX     \
	VMOVQ          AX, X15     \
	VPBROADCASTB   X15, Y15    \
	XORQ           AX, AX

// MULADD is Y0 += factor * Y1.
#define MULADD \
	VPSRLQ  $4, Y1, Y3  \
	VPAND   Y15, Y1, Y2 \
	VPAND   Y15, Y3, Y3 \
	VPSHUFB Y2, Y13, Y2 \
	VPSHUFB Y3, Y14, Y3 \
	VPXOR   Y2, Y0, Y0  \
	VPXOR   Y3, Y0, Y0

#define FORWARD(off) \
	VMOVDQU off(SI)(AX*1), Y0 \
	VMOVDQU off(DX)(AX*1), Y1 \
	MULADD                    \
	VPXOR   Y0, Y1, Y1        \
	VMOVDQU Y0, off(DI)(AX*1) \
	VMOVDQU Y1, off(BX)(AX*1)

#define BACK(off) \
	VMOVDQU off(SI)(AX*1), Y0     \
	VPXOR   off(DX)(AX*1), Y0, Y1 \
	MULADD                        \
	VMOVDQU Y0, off(SI)(AX*1)     \
	VMOVDQU Y1, off(DX)(AX*1)

// func butterflyAVX2(f *factor, toLow, toHigh, low, high *byte, n int)
TEXT ·butterflyAVX2(SB), NOSPLIT, $0-48
	MOVQ f+0(FP), AX
	MOVQ toLow+8(FP), DI
	MOVQ toHigh+16(FP), BX
	MOVQ low+24(FP), SI
	MOVQ high+32(FP), DX
	MOVQ n+40(FP), CX
	FACTOR

forward:
	FORWARD(0)
	FORWARD(32)
	ADDQ $64, AX
	CMPQ AX, CX
	JB   forward
	VZEROUPPER
	RET

// func unbutterflyAVX2(f *factor, low, high *byte, n int)
TEXT ·unbutterflyAVX2(SB), NOSPLIT, $0-32
	MOVQ f+0(FP), AX
	MOVQ low+8(FP), SI
	MOVQ high+16(FP), DX
	MOVQ n+24(FP), CX
	FACTOR

back:
	BACK(0)
	BACK(32)
	ADDQ $64, AX
	CMPQ AX, CX
	JB   back
	VZEROUPPER
	RET
