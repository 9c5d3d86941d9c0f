// This file executes the steps of a schedule with registers of any width. The including file must define MOVE, XOR, the
// registers V0, V2 and V3, FACTOR(r) to select a factor, PRODUCT(x, plus) to compute V0 = plus + factor·x, and
// LINE(op) to apply an operation to 64 bytes.
//   R8 factors      R9 step      R10 steps left      R11 rows      CX width
//   DI to      SI a      DX b      R12 then      AX column

#define ROW(field, r) \
	MOVWLZX field(R9), r \
	LEAQ    (r)(r*2), r  \
	MOVQ    (R11)(r*8), r

#define MULADD(off) \
	MOVE    off(DX)(AX*1), V2  \
	PRODUCT(V2, off(SI)(AX*1)) \
	MOVE    V0, off(DI)(AX*1)

#define ADD(off) \
	MOVE off(DX)(AX*1), V2     \
	XOR  off(SI)(AX*1), V2, V3 \
	MOVE V3, off(DI)(AX*1)

// FORWARD is the butterfly for evaluation, and INVERSE is the butterfly for interpolation.
#define FORWARD(off) \
	MULADD(off)     \
	XOR  V2, V0, V0 \
	MOVE V0, off(R12)(AX*1)

#define INVERSE(off) \
	ADD(off)        \
	PRODUCT(V3, V2) \
	MOVE V0, off(R12)(AX*1)

#define COLUMNS(op, again) \
again:           \
	LINE(op)     \
	ADDQ $64, AX \
	CMPQ AX, CX  \
	JB   again   \
	JMP  next

#define STEPS \
next:                         \
	DECQ    R10               \
	JS      done              \
	ROW(step_to, DI)          \
	ROW(step_a, SI)           \
	ROW(step_b, DX)           \
	ROW(step_then, R12)       \
	MOVBLZX step_c(R9), BX    \
	MOVBLZX step_d(R9), R13   \
	ADDQ    $step__size, R9   \
	XORQ    AX, AX            \
	CMPQ    BX, $1            \
	JE      addFirst          \
	FACTOR(BX)                \
	TESTQ   R13, R13          \
	JZ      muladd            \
	COLUMNS(FORWARD, forward) \
	COLUMNS(MULADD, muladd)   \
addFirst:                     \
	TESTQ   R13, R13          \
	JZ      add               \
	FACTOR(R13)               \
	COLUMNS(INVERSE, inverse) \
	COLUMNS(ADD, add)         \
done:
