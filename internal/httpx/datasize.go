package httpx

import (
	"bytes"
	"fmt"
	"strconv"
)

// DataSizeError means that a base64 string in a JSON body exceeds BodyRule.DataLimit.
type DataSizeError struct{ Size, Limit int }

// Error implements error.
func (e *DataSizeError) Error() string {
	return fmt.Sprintf("data of %d bytes exceeds the limit of %d", e.Size, e.Limit)
}

// base64Sizer finds the decoded size of the longest base64 string in a stream of JSON, without storing the stream.
type base64Sizer struct {
	digits, most int // of the current string, and of the longest one
	inString     bool
	escape       []byte // an incomplete escape sequence
}

func (s *base64Sizer) scan(p []byte) {
	if len(s.escape) == 0 && bytes.IndexByte(p, '"') < 0 && bytes.IndexByte(p, '\\') < 0 { // the usual case
		if s.inString {
			s.digits += len(p) - bytes.Count(p, []byte{'='})
		}
		return
	}
	for _, c := range p {
		if len(s.escape) > 0 || c == '\\' {
			c = s.unescape(c)
		}
		switch {
		case c == '"':
			s.most, s.digits, s.inString = max(s.most, s.digits), 0, !s.inString
		case s.inString && c >= ' ' && c != '=':
			s.digits++
		}
	}
}

// unescape adds c to the escape sequence. It returns the character once the sequence is complete, and otherwise 0. Some
// encoders escape the digits '/' and '+', or break lines.
func (s *base64Sizer) unescape(c byte) byte {
	s.escape = append(s.escape, c)
	switch n := len(s.escape); {
	case n == 1 || s.escape[1] == 'u' && n < len(`\u0000`):
		return 0
	case n > 2:
		code, _ := strconv.ParseUint(string(s.escape[2:]), 16, 8) // Any other code makes the string invalid anyway.
		c = byte(code)
	case c != '/':
		c = 0
	}
	s.escape = s.escape[:0]
	return c
}

func (s *base64Sizer) size() int { return s.most * 3 / 4 }
