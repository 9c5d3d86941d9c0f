package poster

// Several is the former name of Endpoints.
//
// Deprecated: use Endpoints.
type Several = Endpoints

// NewSeveral is the former name of NewEndpoints.
//
// Deprecated: use NewEndpoints.
var NewSeveral = NewEndpoints
