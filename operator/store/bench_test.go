package store

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// BenchmarkPutShare measures storing a share on a real disk, alone and with concurrent writers that share the fsync.
func BenchmarkPutShare(b *testing.B) {
	for _, writers := range []int{1, 8} {
		b.Run(fmt.Sprint(writers), func(b *testing.B) {
			s, err := Open(filepath.Join(b.TempDir(), "store"), SmallOptions())
			if err != nil {
				b.Fatal(err)
			}
			defer closeStore(b, s)
			share := make([]byte, 17<<10)
			b.SetParallelism(writers)
			b.SetBytes(int64(len(share)))
			b.RunParallel(func(pb *testing.PB) {
				for i := 0; pb.Next(); i++ {
					if err := s.PutShare(0, types.Hash{byte(i)}, share); err != nil {
						b.Error(err)
					}
				}
			})
		})
	}
}

// BenchmarkPutBlock measures the disk work for one proposal.
func BenchmarkPutBlock(b *testing.B) {
	s, err := Open(filepath.Join(b.TempDir(), "store"), SmallOptions())
	if err != nil {
		b.Fatal(err)
	}
	defer closeStore(b, s)
	block := chain(1)[1].Block
	for b.Loop() {
		block.Header.TimestampMs++
		if err := s.PutBlocks(block); err != nil {
			b.Fatal(err)
		}
	}
}
