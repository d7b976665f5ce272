// Package ballots has the pages on which people enter a ballot and follow their entry, and the public record of the
// draw. Package ballot has the rules.
package ballots
