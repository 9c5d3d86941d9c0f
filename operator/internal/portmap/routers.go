package portmap

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"time"

	"github.com/huin/goupnp"
	igd "github.com/huin/goupnp/dcps/internetgateway2"
	natpmp "github.com/jackpal/go-nat-pmp"
	"github.com/libp2p/go-netroute"
)

// pmpTimeout allows three attempts. The library cannot be canceled, so this also delays a shutdown.
const pmpTimeout = time.Second

// mapOnRouter creates the mapping on the default gateway, with the first protocol that works.
func mapOnRouter(ctx context.Context, p Ports) (router, error) {
	routes, err := netroute.New()
	if err != nil {
		return nil, fmt.Errorf("read the routing table: %w", err)
	}
	_, gateway, local, err := routes.Route(net.IPv4(192, 0, 2, 1)) // It stands for any remote address.
	if err != nil || gateway == nil {
		return nil, errors.Join(errors.New("this machine has no IPv4 default gateway"), err)
	}
	var r router = pmpRouter{natpmp.NewClientWithTimeout(gateway, pmpTimeout)}
	pmpErr := r.add(ctx, p)
	if pmpErr == nil {
		return r, nil
	}
	if r, err = findUPnP(ctx, gateway, local); err == nil {
		err = r.add(ctx, p)
	}
	if err != nil {
		return nil, fmt.Errorf("router %s: NAT-PMP: %w; UPnP: %w", gateway, pmpErr, err)
	}
	return r, nil
}

type pmpRouter struct{ client *natpmp.Client }

func (pmpRouter) protocol() string { return "NAT-PMP" }

func (r pmpRouter) add(ctx context.Context, p Ports) error {
	granted, err := r.client.AddPortMapping("tcp", int(p.Internal), int(p.External), int(lifetime.Seconds()))
	if err != nil || granted.MappedExternalPort == p.External {
		return err
	}
	return errors.Join(fmt.Errorf("port %d is taken or not allowed, and the router offered %d instead", p.External,
		granted.MappedExternalPort), r.remove(ctx, p))
}

func (r pmpRouter) remove(_ context.Context, p Ports) error {
	_, err := r.client.AddPortMapping("tcp", int(p.Internal), 0, 0)
	return err
}

func (r pmpRouter) publicAddress(context.Context) (netip.Addr, error) {
	result, err := r.client.GetExternalAddress()
	if err != nil {
		return netip.Addr{}, err
	}
	return netip.AddrFrom4(result.ExternalIPAddress), nil
}

// upnpService holds the calls that all versions of UPnP's connection services have.
type upnpService interface {
	AddPortMappingCtx(ctx context.Context, remoteHost string, external uint16, protocol string, internal uint16,
		client string, enabled bool, description string, seconds uint32) error
	DeletePortMappingCtx(ctx context.Context, remoteHost string, external uint16, protocol string) error
	GetExternalIPAddressCtx(ctx context.Context) (string, error)
	GetStatusInfoCtx(ctx context.Context) (status, lastError string, uptime uint32, err error)
}

type upnpRouter struct {
	service upnpService
	local   net.IP // This machine's address.
}

// findUPnP returns the gateway's connection service. Some routers list several, so it prefers one that is connected. It
// ignores other devices, because only the gateway carries this machine's traffic.
func findUPnP(ctx context.Context, gateway, local net.IP) (found router, err error) {
	// A device also responds to searches for earlier versions of its type.
	devices, err := goupnp.DiscoverDevicesCtx(ctx, "urn:schemas-upnp-org:device:WANConnectionDevice:1")
	if err != nil {
		return nil, err
	}
	for _, d := range devices {
		if d.Err != nil || d.Location.Hostname() != gateway.String() {
			continue
		}
		for _, service := range connectionServices(d) {
			found = upnpRouter{service, local}
			if status, _, _, err := service.GetStatusInfoCtx(ctx); err == nil && status == "Connected" {
				return found, nil
			}
		}
	}
	if found == nil {
		return nil, errors.New("the router did not respond")
	}
	return found, nil
}

func connectionServices(d goupnp.MaybeRootDevice) (all []upnpService) {
	d.Root.Device.VisitServices(func(s *goupnp.Service) {
		client := goupnp.ServiceClient{SOAPClient: s.NewSOAPClient(), RootDevice: d.Root, Location: d.Location,
			Service: s}
		switch s.ServiceType {
		case igd.URN_WANIPConnection_1:
			all = append(all, &igd.WANIPConnection1{ServiceClient: client})
		case igd.URN_WANIPConnection_2:
			all = append(all, &igd.WANIPConnection2{ServiceClient: client})
		case igd.URN_WANPPPConnection_1:
			all = append(all, &igd.WANPPPConnection1{ServiceClient: client})
		}
	})
	return all
}

func (upnpRouter) protocol() string { return "UPnP" }

func (r upnpRouter) add(ctx context.Context, p Ports) (err error) {
	for _, seconds := range []uint32{uint32(lifetime.Seconds()), 0} { // Some routers only support permanent mappings.
		if err = r.service.AddPortMappingCtx(ctx, "", p.External, "TCP", p.Internal, r.local.String(), true,
			"espresso", seconds); err == nil {
			break
		}
	}
	return err
}

func (r upnpRouter) remove(ctx context.Context, p Ports) error {
	return r.service.DeletePortMappingCtx(ctx, "", p.External, "TCP")
}

func (r upnpRouter) publicAddress(ctx context.Context) (netip.Addr, error) {
	text, err := r.service.GetExternalIPAddressCtx(ctx)
	if err != nil {
		return netip.Addr{}, err
	}
	return netip.ParseAddr(text)
}
