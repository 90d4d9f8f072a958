// Package acceptance tests workloads, traits and network policies together, from documents to a cluster.
package acceptance
