package availability

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
)

// recordVersion is the version of the storage format. It is independent of wireVersion.
const recordVersion = 1

// recordHead returns the metadata that precedes a payload on disk: version u8 ‖ correctly encoded u8 ‖ shard count u32
// ‖ shard roots ‖ namespace table.
func recordHead(d *Data) []byte {
	w := types.Writer{}
	w.Grow(16 + len(d.Roots)*len(types.Hash{}) + 16*len(d.Namespaces))
	w.U8(recordVersion)
	w.Option(d.Sound)
	w.U32(uint32(len(d.Roots)))
	for i := range d.Roots {
		w.Raw(d.Roots[i][:])
	}
	table(&w, d.Namespaces)
	return w.Bytes()
}

// decodeRecord parses recordHead ‖ payload. The payload aliases b.
func decodeRecord(b []byte) (*Data, error) {
	r := types.NewReader(b)
	if v := r.U8(); v != recordVersion {
		r.Fail("record version %d, this release reads %d", v, recordVersion)
	}
	d := &Data{Sound: r.Option()}
	for range r.Count(1<<16, len(types.Hash{})) {
		d.Roots = append(d.Roots, r.Hash())
	}
	d.Namespaces = readTable(r)
	if d.Sound == (r.Len() == 0) {
		r.Fail("sound %t with %d bytes", d.Sound, r.Len())
	}
	if err := r.Err(); err != nil {
		return nil, fmt.Errorf("stored payload: %w", err)
	}
	d.Payload = b[len(b)-r.Len():]
	return d, nil
}
