package altda

import (
	"encoding/binary"
	"fmt"
)

// An input of op-batcher is a version byte followed by frames. A frame consists of a channel id (16 bytes), a number
// (2), the length of the data (4), the data, and a flag for the channel's last frame (1).
const (
	framesVersion     = 0x00
	frameLengthOffset = 16 + 2
	frameOverhead     = frameLengthOffset + 4 + 1
	maxFrameData      = 1_000_000 // op-node drops an input that has a frame with more data.
)

// checkFrames returns an error if the input is a sequence of frames that op-node would drop because of their size.
// op-batcher does not check that limit. An input in any other format is accepted, because it is not for op-node.
func checkFrames(input []byte) error {
	if len(input) == 0 || input[0] != framesVersion {
		return nil
	}
	var largest uint64
	for rest := input[1:]; len(rest) > 0; {
		if len(rest) < frameOverhead {
			return nil
		}
		size := uint64(binary.BigEndian.Uint32(rest[frameLengthOffset:]))
		end := size + frameOverhead
		if end > uint64(len(rest)) || rest[end-1] > 1 {
			return nil
		}
		largest, rest = max(largest, size), rest[end:]
	}
	if largest > maxFrameData {
		return fmt.Errorf("the input has a frame with %d bytes of data, which op-node would drop; "+
			"restart op-batcher with --max-l1-tx-size-bytes=%d or less", largest, maxFrameData)
	}
	return nil
}
