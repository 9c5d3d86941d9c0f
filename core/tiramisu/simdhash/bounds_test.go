//go:build unix

package simdhash

import (
	"crypto/sha256"
	"math/rand/v2"
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

// The assembly does not check bounds, and the prefix shifts its blocks to start one byte before the message.
func TestQueueDoesNotReadOutsideMessage(t *testing.T) {
	size := os.Getpagesize()
	memory, err := unix.Mmap(-1, 0, 3*size, unix.PROT_NONE, unix.MAP_ANON|unix.MAP_PRIVATE)
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Munmap(memory)
	page := memory[size : 2*size]
	if err := unix.Mprotect(page, unix.PROT_READ|unix.PROT_WRITE); err != nil {
		t.Fatal(err)
	}
	copy(page, random(rand.New(rand.NewPCG(6, 6)), size))
	for _, message := range [][]byte{page[:block], page[:MaxMessage], page[size-block:], page[size-MaxMessage:]} {
		var q Queue
		var got [width + 1][32]byte
		for i := range width {
			q.Add(&got[i], 1, message)
		}
		want := sha256.Sum256(append([]byte{1}, message...))
		if got[0] != want || got[width-1] != want || got[width] != [32]byte{} {
			t.Errorf("%d bytes at the edge of a page: %x, want %x and nothing behind", len(message), got, want)
		}
	}
}
