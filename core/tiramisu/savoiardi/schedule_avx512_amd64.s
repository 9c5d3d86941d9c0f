#include "go_asm.h"
#include "textflag.h"
#include "schedule_amd64.h"

// Z13, Z14 the factor's products with low and high halves of bytes      Z15 0x0f in every byte

#define MOVE VMOVDQU64
#define XOR VPXORQ
#define V0 Z0
#define V2 Z2
#define V3 Z3

#define LINE(op) op(0)

#define FACTOR(r) \
	SHLQ            $5, r          \
	VBROADCASTI32X4 (R8)(r*1), Z13 \
	VBROADCASTI32X4 16(R8)(r*1), Z14

// The ternary logic code 0x96 is a three-way xor.
#define PRODUCT(x, plus) \
	VPSRLQ     $4, x, Z1   \
	VPANDQ     Z15, x, Z0  \
	VPANDQ     Z15, Z1, Z1 \
	VPSHUFB    Z0, Z13, Z0 \
	VPSHUFB    Z1, Z14, Z1 \
	VPTERNLOGQ $0x96, plus, Z1, Z0

// func runStepsAVX512(table *[256]factor, steps []step, rows [][]byte, width int)
TEXT ·runStepsAVX512(SB), NOSPLIT, $0-64
	MOVQ         table+0(FP), R8
	MOVQ         steps_base+8(FP), R9
	MOVQ         steps_len+16(FP), R10
	MOVQ         rows_base+32(FP), R11
	MOVQ         width+56(FP), CX
	MOVQ         $15, AX
	VMOVQ        AX, X15
	VPBROADCASTB X15, Z15
	STEPS
	VZEROUPPER
	RET
