package connection

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
)

var defaultPorts = map[string]int32{"http": 80, "https": 443, "ldap": 389, "ldaps": 636}

// newURL returns the URL of a server, without a port that is the default of the scheme.
func (t TLS) newURL(plainScheme, host string, port int32) *url.URL {
	scheme := plainScheme
	if t.Mode != NoTLS {
		scheme += "s"
	}
	usual := defaultPorts[scheme]
	return &url.URL{Scheme: scheme, Host: strings.TrimSuffix(joinHostPort(host, cmp.Or(port, usual)), fmt.Sprintf(":%d", usual))}
}

func joinHostPort(host string, port int32) string {
	return net.JoinHostPort(host, strconv.Itoa(int(port)))
}

func validateEndpoint(use Use, host string, port int32) error {
	if !isIP(host) && len(validation.IsDNS1123Subdomain(strings.ToLower(strings.TrimSuffix(host, ".")))) > 0 { // a URL may have a password, so do not repeat it
		return use.newInvalidError("the host is neither a DNS name nor an IP address", "write it without scheme, brackets, port and path")
	}
	if port < 0 || port > 65535 {
		return use.newInvalidError(fmt.Sprintf("port %d is out of range", port), "use one from 1 to 65535")
	}
	return nil
}

func isIP(host string) bool {
	ip, err := netip.ParseAddr(host)
	return err == nil && ip.Zone() == ""
}
