// Package reference makes the manual's reference pages from the code. Only tests import it.
//
// A page is written by hand, except between a line "<!-- generated: NAME -->" and the next "<!-- end -->". A test whose
// name begins with TestReferenceOf makes that part, and fails if the page differs. With the flag -write-reference it
// rewrites the page instead; `make reference` runs all such tests so. No part depends on the machine or the date.
package reference
