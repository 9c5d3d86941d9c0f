package epochs

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

// epochRecord holds the stored parameters of an epoch. The rows of its stake table are stored separately.
type epochRecord struct {
	table    types.Hash
	seed     types.Hash // The seed for leader selection.
	coinSeed types.Hash
	coin     types.Hash  // The hash of the epoch's jointly generated common coin, or zero if there is none.
	l1       types.L1Ref // The L1 block at which the table was read.
	protocol types.Protocol
	dialable types.OperatorSet // The operators from which the hubs are drawn. It is empty without hubs.
	offline  types.OperatorSet // Those of them that some later draws avoid.
}

// These are the format versions of an epochRecord. The older format is written whenever it is sufficient, so that
// earlier releases can still read it.
const (
	epochRecordBase     = 2 // This format has no protocol version field, and implies types.ProtocolBase.
	epochRecordProtocol = 3
	epochRecordHubs     = 4
	epochRecordOffline  = 5
)

func (e *epochRecord) version() uint8 {
	switch {
	case e.offline != "":
		return epochRecordOffline
	case e.dialable != "":
		return epochRecordHubs
	case e.protocol > types.ProtocolBase:
		return epochRecordProtocol
	}
	return epochRecordBase
}

func (e *epochRecord) encode() []byte {
	w := types.Writer{}
	version := e.version()
	w.U8(version)
	w.Raw(e.table[:])
	w.Raw(e.seed[:])
	w.Raw(e.coinSeed[:])
	w.Raw(e.coin[:])
	w.U64(e.l1.Number)
	w.Raw(e.l1.Hash[:])
	if version >= epochRecordProtocol {
		w.U16(uint16(e.protocol))
	}
	if version >= epochRecordHubs {
		w.Bitmap(e.dialable.Bitmap())
	}
	if version >= epochRecordOffline {
		w.Bitmap(e.offline.Bitmap())
	}
	return w.Bytes()
}

func decodeEpochRecord(b []byte) (o epochRecord, err error) {
	r := types.NewReader(b)
	version := r.U8()
	if version < epochRecordBase || version > epochRecordOffline {
		r.Fail("epoch record has version %d, but this release reads versions %d to %d", version, epochRecordBase,
			epochRecordOffline)
	}
	o.table, o.seed, o.coinSeed, o.coin = r.Hash(), r.Hash(), r.Hash(), r.Hash()
	o.l1 = types.L1Ref{Number: r.U64(), Hash: r.Hash()}
	o.protocol = types.ProtocolBase
	if version >= epochRecordProtocol {
		o.protocol = types.Protocol(r.U16())
	}
	if version >= epochRecordHubs {
		o.dialable = types.SetOf(r.Bitmap())
	}
	if version >= epochRecordOffline {
		o.offline = types.SetOf(r.Bitmap())
	}
	if r.Err() == nil && o.version() != version {
		r.Fail("epoch record is encoded as version %d, expected %d", version, o.version())
	}
	return o, r.Finish()
}

// readEpochRecord loads an epoch's parameters and stake table. It returns store.ErrNotFound if this node never opened
// the epoch.
func readEpochRecord(disk *store.Store, n types.Epoch, keys *KeyCache) (*epochRecord, *decodedTable, error) {
	raw, err := disk.Table(n)
	if err != nil {
		return nil, nil, err
	}
	o, err := decodeEpochRecord(raw)
	if err != nil {
		return nil, nil, fmt.Errorf("epoch %d on disk: %w", n, err)
	}
	r, err := loadTable(disk, o.table, keys)
	if err != nil {
		return nil, nil, fmt.Errorf("stake table of epoch %d on disk: %w", n, err)
	}
	return &o, r, nil
}
