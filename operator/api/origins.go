package api

import "github.com/espresso-avs/espresso/internal/httpx"

// Origins lists the web origins that may read the API from a browser (CORS), spelled as browsers send them. A single
// "*" allows all origins. Its method Check validates the list.
type Origins = httpx.Origins
