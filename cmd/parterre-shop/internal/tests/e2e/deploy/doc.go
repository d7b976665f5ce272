// Package deploy tests the operators' guides, with the build tags deploy and freshserver.
package deploy
