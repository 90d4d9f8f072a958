package terduttest_test

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/armature-go/armature/operators/terdut/terduttest"
	"github.com/armature-go/armature/operators/terdut/wire"
)

// The server creates the team, but the client never learns that it did.
func ExampleServer_Inject() {
	s := terduttest.NewServer(map[string]string{"TERDUT_OPERATOR_KEY": "example"})
	defer s.Close()
	s.Inject(terduttest.Fault{Route: wire.CreateTeam, After: terduttest.Reset()})

	req, _ := http.NewRequest(http.MethodPost, s.URL+"/api/teams", strings.NewReader(`{"external_id":"shop/web","name":"Web"}`))
	req.Header.Set("Authorization", "Bearer example")
	resp, err := http.DefaultClient.Do(req)
	if err == nil {
		resp.Body.Close()
	}
	fmt.Println(err != nil, s.Requests()[0].Status, s.State().Team("shop/web").Name)
	// Output: true 201 Web
}
