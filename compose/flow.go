package compose

import "github.com/armature-go/armature/schema"

// Flow is a connection that network policies have to allow.
type Flow struct {
	From, To Peer
	Port     string      // a number or a name, of the Service if To is one; empty means all ports that To declares
	At       schema.Path // the value of the object that causes the flow; may be nil
	Role     FlowRole
}

// FlowRole says what a flow is for.
type FlowRole int

// The roles of flows.
const (
	FlowClient    FlowRole = iota // a client uses an endpoint
	FlowRoute                     // a route leads to an endpoint; a source without a name isolates the endpoint
	FlowOperation                 // the pods or their operator need it to work
	FlowOptional                  // like FlowOperation, but left out if the profile lacks the peer
)

// Peer is one end of a flow. The first of Host, Name and the selector that leads somewhere counts.
// The zero value means the pods of the object that has the flow.
type Peer struct {
	Host      string // a DNS name of a Service of the application, or an IP address
	Name      string // of a peer in the profile
	Namespace string // of the selector; empty means that of the object, * means all
	Labels    map[string]string
}

// The names of the peers that most clusters have.
const (
	PeerDNS         = "dns"
	PeerAPIServer   = "apiServer"
	PeerIngress     = "ingress"
	PeerMonitoring  = "monitoring"
	PeerObjectStore = "objectStore"
)
