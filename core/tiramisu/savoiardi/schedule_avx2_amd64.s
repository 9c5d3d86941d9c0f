#include "go_asm.h"
#include "textflag.h"
#include "schedule_amd64.h"

// Y13, Y14 the factor's products with low and high halves of bytes      Y15 0x0f in every byte

#define MOVE VMOVDQU
#define XOR VPXOR
#define V0 Y0
#define V2 Y2
#define V3 Y3

#define LINE(op) \
	op(0) \
	op(32)

#define FACTOR(r) \
	SHLQ           $5, r          \
	VBROADCASTI128 (R8)(r*1), Y13 \
	VBROADCASTI128 16(R8)(r*1), Y14

#define PRODUCT(x, plus) \
	VPSRLQ  $4, x, Y1    \
	VPAND   Y15, x, Y0   \
	VPAND   Y15, Y1, Y1  \
	VPSHUFB Y0, Y13, Y0  \
	VPSHUFB Y1, Y14, Y1  \
	VPXOR   plus, Y0, Y0 \
	VPXOR   Y1, Y0, Y0

// func runStepsAVX2(table *[256]factor, steps []step, rows [][]byte, width int)
TEXT ·runStepsAVX2(SB), NOSPLIT, $0-64
	MOVQ         table+0(FP), R8
	MOVQ         steps_base+8(FP), R9
	MOVQ         steps_len+16(FP), R10
	MOVQ         rows_base+32(FP), R11
	MOVQ         width+56(FP), CX
	MOVQ         $15, AX
	VMOVQ        AX, X15
	VPBROADCASTB X15, Y15
	STEPS
	VZEROUPPER
	RET
