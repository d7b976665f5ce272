// Package form reads each request to the shop: once, whole, within its route's limits, and before its handler.
//
// Request.FormValue hides the errors of reading, so a handler would take a form that broke off for an empty form. Read
// refuses such a body, and a malformed or too large one. It also refuses a field of the body, the query or the path
// that is outside its Limit. After Read, handlers find the fields in the request as usual (FormValue, PostForm,
// PathValue, MultipartForm), and any other body with Bytes.
//
// Each route names its limits in a Body. A field is one short line, unless the route says more:
//
//	form.Small.With(form.Text(2000), "note").With(form.Word(26, "0-9A-Z"), "hold")
//
// Offers names the fields that each route's page offers. Read drops all others, so a function that several handlers
// share cannot act on a field of another page.
//
// A Mux bounds the URL, and calls Read for its routes. A route that takes large bodies checks its sender first, and
// calls Share.Read. Package httpserver sets the deadline for reading.
//
// Bodies stay in memory, files too, so no temporary file is ever left. A Budget bounds the large bodies together.
package form
