package espressoapi

import "github.com/espresso-avs/espresso/client/schema"

// errorResponse is the error format of Espresso's servers, which Espresso's Rust client expects.
type errorResponse struct {
	Custom struct {
		Message string `json:"message"`
		Status  int    `json:"status"`
	} `json:"Custom"`
}

func formatError(status int, e schema.Error) any {
	var out errorResponse
	out.Custom.Message, out.Custom.Status = e.Error+". "+e.Hint, status
	return out
}
