package tree

import (
	"testing"
	"time"
)

func TestTreesThatLookTheSame(t *testing.T) {
	at := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	one := Node{Name: "WebApp shop", Status: "True", Reason: "Healthy", Message: "2 of 2 ready", Created: at, Parts: []Node{{Name: "backend"}}}
	same := one
	same.Created, same.Parts = at.In(time.FixedZone("", 3600)), []Node{{Name: "backend"}}
	if !one.equal(same) {
		t.Error("the same tree is told as another one")
	}
	for name, change := range map[string]func(*Node){
		"name":    func(n *Node) { n.Name = "WebApp bank" },
		"status":  func(n *Node) { n.Status = "False" },
		"reason":  func(n *Node) { n.Reason = "Updating" },
		"message": func(n *Node) { n.Message = "1 of 2 ready" },
		"age":     func(n *Node) { n.Created = at.Add(time.Second) },
		"since":   func(n *Node) { n.Since = at },
		"events":  func(n *Node) { n.Events = []Event{{Reason: "BackOff"}} },
		"part":    func(n *Node) { n.Parts = []Node{{Name: "backend", Status: "True"}} },
		"parts":   func(n *Node) { n.Parts = nil },
	} {
		other := same
		if change(&other); one.equal(other) {
			t.Errorf("another %s is not seen", name)
		}
	}
}
