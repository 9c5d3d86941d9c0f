package deploy

// DefaultTenure is the former name of DefaultAuctionPeriod.
//
// Deprecated: use DefaultAuctionPeriod.
const DefaultTenure = DefaultAuctionPeriod

// Pace is the former name of ChainTiming.
//
// Deprecated: use ChainTiming.
type Pace = ChainTiming

// Rehearse is the former name of Simulate.
//
// Deprecated: use Simulate.
var Rehearse = Simulate

// Window is the former name of SlashableWindow.
//
// Deprecated: use SlashableWindow.
var Window = SlashableWindow
