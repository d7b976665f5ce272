// Package form reads the body of each request to the shop: once, whole, and before its handler.
//
// Request.FormValue hides the errors of reading, so a handler would take a form that broke off for an empty form. Read
// refuses such a body, and a malformed or too large one. After Read, handlers find the fields in the request as usual
// (FormValue, PostForm, MultipartForm), and any other body with Bytes.
//
// A Mux calls Read for its routes. A route that takes large bodies checks its sender first, and calls Read itself.
//
// Bodies stay in memory, files too, so no temporary file is ever left. Each route names its limit in a Body.
package form
