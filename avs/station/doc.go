// Package station provides deprecated names for programs that embed the aggregator or the slasher of an earlier
// release.
//
// Deprecated: use avs/ethrpc, avs/operatorapi and avs/posting.
package station
