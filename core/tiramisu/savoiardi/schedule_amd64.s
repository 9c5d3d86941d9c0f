#include "go_asm.h"
#include "textflag.h"

// Y13, Y14 the factor's products with low and high halves of bytes      Y15 0x0f in every byte
// R8 factors      R9 step      R11 rows      DI to      SI a      DX b      AX column

#define ROW(field, r) \
	MOVWLZX field(R9), r \
	LEAQ    (r)(r*2), r  \
	MOVQ    (R11)(r*8), r

#define MULADD(off) \
	VMOVDQU off(DX)(AX*1), Y0     \
	VPSRLQ  $4, Y0, Y1            \
	VPAND   Y15, Y0, Y0           \
	VPAND   Y15, Y1, Y1           \
	VPSHUFB Y0, Y13, Y0           \
	VPSHUFB Y1, Y14, Y1           \
	VPXOR   off(SI)(AX*1), Y0, Y0 \
	VPXOR   Y1, Y0, Y0            \
	VMOVDQU Y0, off(DI)(AX*1)

#define ADD(off) \
	VMOVDQU off(DX)(AX*1), Y0     \
	VPXOR   off(SI)(AX*1), Y0, Y0 \
	VMOVDQU Y0, off(DI)(AX*1)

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

next:
	DECQ    R10
	JS      done
	ROW(step_to, DI)
	ROW(step_a, SI)
	ROW(step_b, DX)
	MOVBLZX step_c(R9), BX
	ADDQ    $step__size, R9
	XORQ    AX, AX
	CMPQ    BX, $1
	JE      add
	SHLQ    $5, BX
	VBROADCASTI128 (R8)(BX*1), Y13
	VBROADCASTI128 16(R8)(BX*1), Y14

muladd:
	MULADD(0)
	MULADD(32)
	ADDQ $64, AX
	CMPQ AX, CX
	JB   muladd
	JMP  next

add:
	ADD(0)
	ADD(32)
	ADDQ $64, AX
	CMPQ AX, CX
	JB   add
	JMP  next

done:
	VZEROUPPER
	RET
