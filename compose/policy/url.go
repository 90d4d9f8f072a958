package policy

import (
	"fmt"
	"net/url"
	"path"
	"strings"
)

// CheckURL returns an error if the policy lists registries, and none of them covers the host and
// path of a URL.
func (p *Policy) CheckURL(address string) error {
	allowed := p.limits().Registries
	u, err := url.Parse(address)
	if err != nil || len(allowed) == 0 {
		return err
	}
	name := strings.ToLower(u.Host) + path.Clean("/"+u.Path)
	for _, entry := range allowed {
		if strings.HasPrefix(name+"/", strings.TrimSuffix(entry, "/")+"/") {
			return nil
		}
	}
	return fmt.Errorf("the policy allows %s, and not %s", strings.Join(allowed, ", "), name)
}
