package deployment

// NoSocket is the socket with which an operator registers if it accepts no connections. EspressoAVS rejects an empty
// socket, and this value is not a valid address, because it has no port.
const NoSocket = "none"
