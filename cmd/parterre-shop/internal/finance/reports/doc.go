// Package reports sums up what was sold, for the staff: ready reports, and sums by any two things at once. No report
// names a buyer.
//
// What was sold is read from the view sales of package salesdb, which has sums for each quarter of an hour: so reports
// over years are quick. [Comparison] asks the cluster and the payment provider, too.
package reports
