package deploy

// DefaultTenure is DefaultAuctionPeriod.
//
// Deprecated: use DefaultAuctionPeriod.
const DefaultTenure = DefaultAuctionPeriod

// Pace is ChainTiming.
//
// Deprecated: use ChainTiming.
type Pace = ChainTiming

// Rehearse is Simulate.
//
// Deprecated: use Simulate.
var Rehearse = Simulate

// Window is SlashableWindow.
//
// Deprecated: use SlashableWindow.
var Window = SlashableWindow
