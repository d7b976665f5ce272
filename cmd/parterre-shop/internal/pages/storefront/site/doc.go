// Package site has what the storefront's areas share: the request, the frame, lines of routes and cookies. Methods of
// [Visit] are for all pages. Functions that take a Visit are for the pages of several areas. What only one area needs
// belongs to that area.
//
// To add a page, give an area a [Handler], a template in its folder pages, and a line in its routes.go. The line says
// who may use the route, which events it may show, and what it reads. If the path names an event or an order, [With]
// gives it to the handler. A handler reads events from [Visit.Catalog], which has only those that its visitor may see.
//
// The parts that all visitors get are rendered once: see [View.Kept].
package site
