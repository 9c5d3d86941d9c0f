package p2p_test

import (
	"bytes"
	"encoding/binary"
	"encoding/xml"
	"fmt"
	"maps"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/internal/portmap"
	"github.com/espresso-avs/espresso/operator/p2p"
)

const (
	gatewayAddress = "192.168.77.1"
	takenPort      = 7000 // The gateway forwards it to another machine.
)

// gateway is a home router that speaks NAT-PMP and UPnP. It also collects the node's log.
type gateway struct {
	mu       sync.Mutex
	noPMP    bool
	mappings map[uint16]uint16 // The internal port for each external one.
	log      bytes.Buffer
}

// behindGateway reruns the calling test in its own network namespace, whose default gateway it returns there. It
// returns nil in the first run, because discovery must never reach a real network.
func behindGateway(t *testing.T) *gateway {
	inside, loopback := inNamespace(t)
	if loopback {
		testsize.Missing(t, "port mapping is only tested in a network namespace")
	}
	if !inside || os.Getenv(insideNamespace) != t.Name() {
		return nil
	}
	ip(t, "link", "add", "lan", "type", "veth", "peer", "name", "router")
	ip(t, "address", "add", "192.168.77.2/24", "dev", "lan")
	ip(t, "link", "set", "lan", "up")
	ip(t, "link", "set", "router", "up")
	ip(t, "route", "add", "default", "via", gatewayAddress)
	ip(t, "address", "add", gatewayAddress+"/32", "dev", "lo")
	g := &gateway{mappings: map[uint16]uint16{}}
	pmp, err := net.ListenPacket("udp4", gatewayAddress+":5351")
	check(t, err)
	go respond(pmp, g.servePMP)
	lan, err := net.InterfaceByName("lan")
	check(t, err)
	ssdp, err := net.ListenMulticastUDP("udp4", lan, &net.UDPAddr{IP: net.IPv4(239, 255, 255, 250), Port: 1900})
	check(t, err)
	go respond(ssdp, func([]byte) []byte {
		return []byte("HTTP/1.1 200 OK\r\nST: urn:schemas-upnp-org:device:WANConnectionDevice:1\r\nUSN: uuid:1\r\n" +
			"LOCATION: http://" + gatewayAddress + ":5000/\r\n\r\n")
	})
	web, err := net.Listen("tcp4", gatewayAddress+":5000")
	check(t, err)
	go http.Serve(web, g)
	return g
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func respond(conn net.PacketConn, serve func([]byte) []byte) {
	for request := make([]byte, 1500); ; {
		size, from, err := conn.ReadFrom(request)
		if err != nil {
			return
		}
		_, _ = conn.WriteTo(serve(request[:size]), from)
	}
}

// servePMP follows RFC 6886, under which a gateway assigns another port if the requested one is taken.
func (g *gateway) servePMP(request []byte) []byte {
	g.mu.Lock()
	defer g.mu.Unlock()
	response := []byte{0, 128 + request[1], 0, 0, 0, 0, 0, 1}
	if request[1] == 0 {
		return append(response, 203, 0, 113, 5)
	}
	internal, external := binary.BigEndian.Uint16(request[4:]), binary.BigEndian.Uint16(request[6:])
	if external == takenPort {
		external++
	}
	switch {
	case g.noPMP:
		response[3] = 2 // The feature is turned off.
	case binary.BigEndian.Uint32(request[8:]) == 0:
		maps.DeleteFunc(g.mappings, func(_, to uint16) bool { return to == internal })
	default:
		g.mappings[external] = internal
	}
	return append(binary.BigEndian.AppendUint16(append(response, request[4:6]...), external), request[8:12]...)
}

// ServeHTTP serves the UPnP description and calls of a router that only supports permanent mappings.
func (g *gateway) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	g.mu.Lock()
	defer g.mu.Unlock()
	const service = "urn:schemas-upnp-org:service:WANIPConnection:1"
	if r.Method == http.MethodGet {
		fmt.Fprintf(w, `<root xmlns="urn:schemas-upnp-org:device-1-0"><device><serviceList><service><serviceType>%s`+
			`</serviceType><controlURL>/control</controlURL></service></serviceList></device></root>`, service)
		return
	}
	var envelope struct {
		Body struct {
			Call struct {
				XMLName                                            xml.Name
				NewExternalPort, NewInternalPort, NewLeaseDuration uint16
				NewInternalClient, NewProtocol                     string
			} `xml:",any"`
		}
	}
	err := xml.NewDecoder(r.Body).Decode(&envelope)
	switch call := envelope.Body.Call; {
	case err != nil, call.NewExternalPort == takenPort, call.NewLeaseDuration > 0:
		w.WriteHeader(http.StatusInternalServerError)
		return
	case call.XMLName.Local == "DeletePortMapping":
		delete(g.mappings, call.NewExternalPort)
	case call.NewInternalClient == "192.168.77.2" && call.NewProtocol == "TCP":
		g.mappings[call.NewExternalPort] = call.NewInternalPort
	}
	fmt.Fprint(w, `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body><Response>`+
		`<NewExternalIPAddress>100.64.0.9</NewExternalIPAddress></Response></s:Body></s:Envelope>`)
}

// Write receives the node's log.
func (g *gateway) Write(line []byte) (int, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.log.Write(line)
}

// has reports whether the gateway has exactly these mappings, and the log contains the text exactly once.
func (g *gateway) has(mappings map[uint16]uint16, logged string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return maps.Equal(g.mappings, mappings) && strings.Count(g.log.String(), logged) == 1
}

// restart forgets all mappings.
func (g *gateway) restart(noPMP bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.noPMP = noPMP
	clear(g.mappings)
}

func TestNetworkMapsTheRegisteredPortWhileItRuns(t *testing.T) {
	g := behindGateway(t)
	if g == nil {
		return
	}
	cfg, node := newCluster(t, 1).config(t, 0, func(c *p2p.Config) {
		c.Listen, c.PortMapping, c.Log = []string{"0.0.0.0:9470"}, true, zerolog.New(g)
	})
	var err error
	node.Network, err = p2p.New(cfg)
	check(t, err)
	check(t, node.SetPeers([]p2p.Peer{{Operator: cfg.Operator, Socket: gatewayAddress + ":9000"}}))
	node.run(t)
	const logged = `"protocol":"NAT-PMP","address":"203.0.113.5","port":9000,"local_port":9470`
	eventually(t, "the port is mapped", func() bool { return g.has(map[uint16]uint16{9000: 9470}, logged) })
	if node.stop(); !g.has(nil, logged) {
		t.Error("the mapping outlasts the node")
	}
}

func TestPortMappingRecoversAndAcceptsNoOtherPort(t *testing.T) {
	testsize.Slow(t) // Each UPnP search takes 2 seconds.
	g := behindGateway(t)
	if g == nil {
		return
	}
	mapper := portmap.Mapper{Log: zerolog.New(g)}
	update := func(what string, external uint16, want map[uint16]uint16, logged string) {
		t.Helper()
		if mapper.Update(t.Context(), portmap.Ports{External: external, Internal: 9470}); !g.has(want, logged) {
			t.Fatalf("%s: the mappings are %v, and the log is:\n%s", what, g.mappings, &g.log)
		}
	}
	update("the port is taken", takenPort, nil, "the router offered 7001 instead")
	update("the port is still taken", takenPort, nil, "port mapping failed")
	update("the port is free", 9470, map[uint16]uint16{9470: 9470}, "the router forwards")
	g.restart(false)
	update("the router has restarted", 9470, map[uint16]uint16{9470: 9470}, "the router forwards")
	g.restart(true)
	update("only UPnP works", 9470, map[uint16]uint16{9470: 9470}, `"protocol":"UPnP"`)
	update("the socket has changed", 9000, map[uint16]uint16{9000: 9470}, `"address":"100.64.0.9","port":9000`)
	if mapper.Remove(t.Context()); len(g.mappings) > 0 || !strings.Contains(g.log.String(), "no public address") {
		t.Errorf("the mappings are %v, and the log is:\n%s", g.mappings, &g.log)
	}
}
