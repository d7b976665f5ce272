// Package staff has the pages for an organiser's staff: they watch the sale and steer it, help buyers, and let them in.
//
// This package joins the areas below it, which do not import each other. It has the sign-in, the static files and the
// help desk's webhook itself. Package frame has what the areas share, and says how to add a page.
//
// Staff sign in as people (package staffaccounts), with an API key of the cluster, or with the provider that the nodes know,
// too. The cluster decides what they may do (docs/how-to/cluster/keys.md), and whatever they change there is
// changed in their name.
package staff
