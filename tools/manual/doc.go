// Package manual tests the README, CONTRIBUTING.md, CHANGELOG.md, the page of plane and those under docs.
//
// Links and anchors must resolve, the README must list every page, and every code block must be
// fenced and name its language.
//
// The sh and console blocks of a page run in one shell, with the programs of make build, in a
// directory that mirrors the repository, and in a namespace of their own on a plane. In a console
// block, commands follow "$ " and the other lines must appear in the output. A command that does
// not exit with 0 ends in a comment such as "# exits with 4". Make targets do not run, but must
// exist. A block that cannot run in a test gives the reason on the line above it:
//
//	<!-- not run: pushes to a registry -->
//
// testdata/PAGE.sh prepares what a page takes for granted, and may define a function verify, which
// runs after the page. testdata/prelude.sh has the helpers.
//
// Pass -count=1: Go's test cache does not notice changes to files outside this module.
package manual
