package backoffice

import (
	"fmt"
	"strings"
	"testing"
)

func TestMoveInBringsBarcodesUnlessTheBuyerIsAStranger(t *testing.T) {
	const file = `Order,Date,Seat,Price,Name,Email,Barcode
1,1.3.2090,A-1-1,9,%s
2,1.3.2090,A-1-2,9,%s
3,1.3.2090,A-1-3,9,%s
`
	h := openNewHome(t)
	h.MovesIn("tickets", fmt.Sprintf(file, "Anna Amsel,,", "Ben Buche,bne@buyer.test,", "Cleo Clausen,,"))
	h.MovesIn("tickets", fmt.Sprintf(file, "Dr. Anna Amsel,,70001", "Ben Buche,ben@buyer.test,70002", "Emil Erle,,70003"))
	h.Reads("Already here 1 Left out 0 With errors 0 Different 2", "another email here.", "gets no barcodes")
	h.has(2, "brought_codes")
	h.hasOrdersTo("bne@buyer.test", 1)
	h.TakesImportBack()
	h.has(0, "brought_codes")
}

func TestMoveInKeepsTheNumbersOfSurnamesAndHouseholds(t *testing.T) {
	h := openNewHome(t)
	h.MovesIn("customers", "Customer number,Name,Email\n7,Anna Müller,a@buyer.test\n8,Ben Müller,\n9,Ida Roth,i@buyer.test\n")
	h.MovesIn("tickets", `Order,Date,Seat,Price,Customer number,Name
1,1.3.2090,A-1-1,9,7,Müller
2,1.3.2090,A-1-2,9,8,Müller
3,1.3.2090,A-1-3,9,9,Ida Roth
3,1.3.2090,A-1-4,9,9,Hans Roth
4,1.3.2090,A-1-5,9,9,Hans Roth
`)
	h.Reads("New 4 Already here 0 Left out 0 With errors 0")
	h.has(3, "customers")
	h.hasOrdersTo("a@buyer.test", 1)
	h.hasOrdersTo("i@buyer.test", 1)
}

func TestMoveInCompletesAReservationWhoseNameIsTurned(t *testing.T) {
	const file = "Order,Date,Seat,Price,Reserved until,Name,Email\n1,1.3.2090,A-1-1,,20.2.2090,"
	h := openNewHome(t)
	h.MovesIn("tickets", file+"Anna Amsel,")
	h.MovesIn("tickets", file+"Amsel Anna,anna@buyer.test")
	h.hasOrdersTo("anna@buyer.test", 1)
}

// hotelGuests returns a file without order numbers, in which some guests have one email.
func hotelGuests(count int, newsletter string) string {
	rows := []string{"Date,Seat,Price,Name,Email,Newsletter"}
	for i, name := range []string{"Anna", "Ben", "Cleo", "Dora", "Emil", "Fritz", "Gina"}[:count] {
		rows = append(rows, fmt.Sprintf("1.3.2090,A-1-%d,9,%s,hotel@buyer.test,%s", i+1, name, newsletter))
	}
	return strings.Join(rows, "\n")
}

func TestMoveInFindsOrdersAndRefusalsBehindAPlaceholder(t *testing.T) {
	h := openNewHome(t)
	h.MovesIn("tickets", hotelGuests(2, "yes"))
	for _, counts := range []string{"New 5 Already here 2", "New 0 Already here 7"} {
		h.MovesIn("tickets", hotelGuests(7, "no"))
		h.Reads(counts)
	}
	h.has(1, "consents where ended > given")
	h.has(7, "customers")
}

func TestMoveInKeepsATickedEmailOfManyNames(t *testing.T) {
	h := openNewHome(t)
	h.PreviewsFile("tickets", hotelGuests(7, ""))
	h.Reads("To keep a real email")
	h.Press("Change the columns")
	h.Fill("hotel@buyer.test", "yes")
	h.WorksUntil("Show the preview", "Preview of the import")
	h.Press("Change the columns")
	h.WorksUntil("Show the preview", "Preview of the import")
	h.ImportsFile()
	h.hasOrdersTo("hotel@buyer.test", 7)
}
