// Package cluster makes an operator of a product that consists of roles and role groups.
//
// A [Product] declares its roles as data, and derives files from the effective config of each role
// group. This package turns that into components; it writes nothing itself. Each value has one place:
//
//	declaration  [Role]           the custom resource has no field for it
//	default      [Role].Defaults  lies beneath the config of role and role group
//	derivation   [Derived]        follows from the effective config, and lies beneath all overrides
//
// Nothing lies above the user: a product refuses what it cannot accept. The stages of a role group are
//
//	fold config ▸ resolve image ▸ derive ▸ files and pod ▸ overrides of role and group ▸ object overrides ▸ checks
//
// operators/zookeeper is the shortest product, and docs/guides/products.md the guide.
package cluster
