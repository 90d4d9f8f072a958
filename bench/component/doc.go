// Command component measures what an operator costs: Armature's, one written by hand, and one on Flux's library.
//
//	make bench-component   one owner of twenty objects
//	make bench-fleet       many new owners of four objects
//	make bench-burst       500 of them for both operators at the same time, in rounds
//	make bench-scale       restarts with 500 to 10,000 such owners
//	make bench-flux        1,000 of them, as in Flux's benchmark
//
// It starts a plane with its controllers and simulated nodes, so that workloads become
// ready as they do in a cluster. Then the operators run in turns or at the same time, each in a
// process and in namespaces of its own:
//
//	parent                          operator (this program again)
//	  makes or changes owners  ──▶    watches them, works, becomes quiet
//	  asks how it stands       ──▶    passes, their time, heap
//	  reads the audit log      ◀──    what it sent, as the server logged it
//
// The program exits with 1 if Armature's operator sent something that it need not have
// sent. It never does so because of time.
package main
