package keystore

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/espresso-avs/espresso/internal/configfile"
)

// byteOrderMark is the prefix that Windows editors add to UTF-8 files.
const byteOrderMark = "\ufeff"

// ErrEmptyPassword means that the password is empty, which is not allowed for encryption or decryption.
var ErrEmptyPassword = errors.New("the password is empty: add one to the password file, or type one at the prompt")

const maxPassword = 1024

// Password unlocks a keystore. It prints as "password (hidden)" in every format.
type Password struct {
	text string
	// withBOM is the password with its file's byte-order mark, or "" if the file had none. The first release treated
	// that mark as part of the password.
	withBOM string
}

// NewPassword validates a password that the caller already has, for example from a secret manager.
func NewPassword(text string) (Password, error) {
	switch {
	case len(text) > maxPassword:
		return Password{}, fmt.Errorf("password of %d bytes, limit %d", len(text), maxPassword)
	case !utf8.ValidString(text):
		return Password{}, errors.New("the password is not UTF-8 text")
	case normalize(text) == "":
		return Password{}, ErrEmptyPassword
	}
	return Password{text: text}, nil
}

// open calls unlock with the password. If that returns ErrPassword, it tries again with the byte-order mark.
func (p Password) open(unlock func(text string) ([]byte, error)) ([]byte, error) {
	secret, err := unlock(p.text)
	if errors.Is(err, ErrPassword) && p.withBOM != "" {
		secret, err = unlock(p.withBOM)
	}
	if errors.Is(err, ErrPassword) && strings.Trim(p.text, " \t\"'") != p.text {
		err = fmt.Errorf("%w. The password begins or ends with a space or a quotation mark, which counts as part of "+
			"it: remove that character if it is unintended", err)
	}
	return secret, err
}

// ReadPasswordFile returns the first line of a file as the password. It removes the line break, but keeps spaces.
func ReadPasswordFile(path string) (Password, error) {
	f, err := os.Open(path)
	if err != nil {
		return Password{}, fmt.Errorf("open password file, a text file whose first line is the password: %w", err)
	}
	b, err := io.ReadAll(io.LimitReader(f, 4*maxPassword)) // UTF-16 needs at least two bytes per character.
	if err = errors.Join(err, f.Close()); err != nil {
		return Password{}, fmt.Errorf("password file %s: %w", path, err)
	}
	p, err := readLine(bytes.NewReader(configfile.Text(b)))
	if bytes.HasPrefix(b, []byte(byteOrderMark)) {
		p.withBOM = byteOrderMark + p.text
	}
	if err != nil {
		return Password{}, fmt.Errorf("password file %s: %w", path, err)
	}
	return p, nil
}

// String returns a placeholder instead of the password.
func (Password) String() string { return "password (hidden)" }

// GoString hides the password from the %#v verb.
func (Password) GoString() string { return "password (hidden)" }

// readLine reads a password one byte at a time, so that it consumes nothing after the line from a shared input.
func readLine(r io.Reader) (Password, error) {
	var line bytes.Buffer
	for b := make([]byte, 1); line.Len() <= maxPassword; {
		n, err := r.Read(b)
		if n == 1 && b[0] == '\n' || errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return Password{}, fmt.Errorf("read password: %w", err)
		}
		line.Write(b[:n])
	}
	return NewPassword(strings.TrimSuffix(line.String(), "\r"))
}

// normalize converts a password as EIP-2335 requires. It applies NFKD and removes control characters.
func normalize(password string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return -1
		}
		return r
	}, norm.NFKD.String(password))
}
