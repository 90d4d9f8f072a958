// Package examples has small operators, each of which answers one question. All of them
// make things for the same kind of owner, a Shop.
//
//	prerequisites  how does one part of a product wait for another?
//	data           how does a value get from one object into another?
//	facts          how does an operator use what others have made?
//	grace          when does slow become broken?
//	versions       how does one operator run several versions of a product?
//	coowners       what about an object that several custom resources need?
//	foreign        how is a kind of another operator managed?
//	suspension     what becomes of a product that is switched off?
//	drain          how does something end in order?
//	codehost       how are things behind a REST API managed?
//
// In each of them the function Components is the whole operator. Its tests show what it
// does without a cluster; the tests of this package run all of them on an API server.
// The test of codehost does that itself.
//
// hdfs and hive are different: they sketch product clusters, and have kinds of their own.
package examples
