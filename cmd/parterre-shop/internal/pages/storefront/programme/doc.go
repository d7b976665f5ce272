// Package programme has the pages on which customers find a show: the front page, and a show's page with its dates. It
// also has the lists for search engines and other sites.
package programme
