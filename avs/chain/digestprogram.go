package chain

import (
	"encoding/binary"

	"github.com/ethereum/go-ethereum/common"
)

const wordSize = 32

// The EVM instructions of the digest program. They are listed here, so that this package does not depend on an EVM.
const (
	opAdd            = 0x01
	opGt             = 0x11
	opIsZero         = 0x15
	opKeccak256      = 0x20
	opCodeCopy       = 0x39
	opReturnDataSize = 0x3d
	opReturnDataCopy = 0x3e
	opMLoad          = 0x51
	opMStore         = 0x52
	opJumpI          = 0x57
	opGas            = 0x5a
	opJumpDest       = 0x5b
	opPush4          = 0x63
	opPush20         = 0x73
	opDup1           = 0x80
	opDup2           = 0x81
	opReturn         = 0xf3
	opStaticCall     = 0xfa
	opRevert         = 0xfd
)

// digestProgram returns the creation code for View.Digests. It consists of the instructions, the data of each call, a
// zero byte, and one word for each account. The program copies itself into memory, replaces each account with its
// digest, and returns the zero byte and those words. The zero byte is needed, because the output of a creation must not
// start with 0xEF (EIP-3541).
func digestProgram(calls []Template, accounts []common.Address) []byte {
	var first, p program
	first.assemble(calls, accounts, labels{}) // All pushes have the same size, so this pass finds the positions.
	p.assemble(calls, accounts, first.found)
	return p.code
}

// program is EVM code that is being assembled.
type program struct {
	code  []byte
	found labels
}

// labels are positions in the code, and in its copy in memory.
type labels struct {
	failure  int // The instructions that revert.
	calls    int // The data of the first call.
	accounts int // The word of the first account.
	end      int // The first word after the code holds the current digest. A call's result follows it.
}

func (p *program) assemble(calls []Template, accounts []common.Address, at labels) {
	p.push(at.end, 0, 0).op(opCodeCopy)
	p.push(at.accounts) // The position of the current account stays on the stack.
	loop := len(p.code)
	p.op(opJumpDest).push(0, at.end).op(opMStore)
	data := at.calls
	for _, c := range calls {
		p.callAndHash(c, data, at)
		data += len(c.Data)
	}
	p.push(at.end).op(opMLoad, opDup2, opMStore)
	p.push(wordSize).op(opAdd, opDup1).push(at.end).op(opGt).push(loop).op(opJumpI)
	p.push(at.end-at.accounts+1, at.accounts-1).op(opReturn)
	p.found.failure = len(p.code)
	p.op(opJumpDest).push(0, 0).op(opRevert)

	p.found.calls = len(p.code)
	for _, c := range calls {
		p.code = append(p.code, c.Data...)
	}
	p.code = append(p.code, 0)
	p.found.accounts = len(p.code)
	for _, account := range accounts {
		p.code = append(p.code, common.LeftPadBytes(account[:], wordSize)...)
	}
	p.found.end = len(p.code)
}

// callAndHash adds instructions that make a call for the current account, and hash its result into the current digest.
// data is the position of the call's data.
func (p *program) callAndHash(c Template, data int, at labels) {
	p.op(opDup1, opMLoad).push(data + c.Offset).op(opMStore)
	p.push(0, 0, len(c.Data), data).op(opPush20).op(c.To[:]...).op(opGas, opStaticCall)
	p.op(opIsZero).push(at.failure).op(opJumpI)
	p.op(opReturnDataSize).push(0, at.end+wordSize).op(opReturnDataCopy)
	p.op(opReturnDataSize).push(wordSize).op(opAdd).push(at.end).op(opKeccak256).push(at.end).op(opMStore)
}

func (p *program) op(instructions ...byte) *program {
	p.code = append(p.code, instructions...)
	return p
}

// push adds instructions that push the values, so that the last one is on top of the stack.
func (p *program) push(values ...int) *program {
	for _, v := range values {
		p.code = binary.BigEndian.AppendUint32(append(p.code, opPush4), uint32(v))
	}
	return p
}
