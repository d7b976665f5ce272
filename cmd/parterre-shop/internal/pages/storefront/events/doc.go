// Package events has the page of a date, a season or a gift card, on which customers choose places or type a code. It
// reads their choice, also from a seat map on the organiser's own site, and hands it to the cart.
package events
