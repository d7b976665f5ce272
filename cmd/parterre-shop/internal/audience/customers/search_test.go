package customers

import (
	"crypto/rand"
	"database/sql"
	"flag"
	"fmt"
	mathrand "math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

var searched = flag.Int("customers", 200, "how many records and online orders TestASearchInACrowd has")

func TestALongNameIsToldApartFromItsCommonBeginning(t *testing.T) {
	o := openOffice(t)
	for _, name := range []string{"Anna Schmid", "Ben Schmidlin", "Cleo Schmidhäuser", "Dora Schmid-Hauser"} {
		o.add(Details{Name: name})
	}
	s := &search{Records: o.Records}
	o.hasRows(fmt.Sprint("customer_words where word = ", s.longestBeginning("schmidhaus")), 2)
	o.finds("schmidhaus", "Cleo Schmidhäuser", "Dora Schmid-Hauser")
	o.finds("schmidhaeu", "Cleo Schmidhäuser")
}

// crowdName returns a name. One surname in eight begins with "Sch", and one first name in four with "Mar".
func crowdName(random *mathrand.Rand) string {
	pick := func(words string) string {
		all := strings.Fields(words)
		return all[random.IntN(len(all))]
	}
	return pick("Maria Martin Markus Anna Ben Cleo Dora Emil Fritz Gina Hans Ida") + " " +
		pick("Schmid Schnei Müll Kell Web Hub Mei Brunn Baum Frei Zimm Gerb Wid Graf Roth Sut") +
		pick("er en el ing a i o ers") + pick("mann berg li hof bach er feld au ner ke son stein")
}

// addCrowd stores records and online orders. Half of the orders have the email of a record.
func (o *office) addCrowd(count int) {
	random := mathrand.New(mathrand.NewPCG(1, 2))
	var writes []func(*sql.Tx) error
	for i := range count {
		c := &Record{ID: rand.Text(), Details: Details{
			Name: crowdName(random), Mail: fmt.Sprint(i, "@buyer.test"), Phone: fmt.Sprintf("044 %07d", i),
			Address: "Quay 4, 8000 Town", Number: fmt.Sprint(i + 1),
		}}
		buyer := sale.Person{Name: c.Name, Mail: strings.Repeat("other", i%2) + c.Mail}
		writes = append(writes, func(tx *sql.Tx) error { return o.write(tx, c) }, o.order(buyer, time.Now()))
		if len(writes) == 2000 || i == count-1 {
			o.must(o.Store.Tx(store.InOrder(writes...)))
			writes = nil
		}
	}
	if storetest.OnPostgres() { // as its autovacuum soon would
		o.must(o.Store.ExecTx(`analyze`))
	}
}

// `make customers-search` runs this test as a benchmark. Go's own benchmarks get no PostgreSQL.
func TestASearchInACrowd(t *testing.T) {
	o := openOffice(t)
	o.addCrowd(*searched)
	o.add(Details{Name: "Maria Schmidermann"})
	o.add(Details{Name: "Marlene Schwyzer"})
	for _, text := range []string{
		"sch", "mar", "mar sch", "maria", "schmid", "Maria Schmidermann", "schwyzer", "marl", "mar schw", "m schw",
		"177@buyer.test", "other177@buyer.test", "177", "000 01 77",
	} {
		var took [11]time.Duration
		for i := range took {
			began := time.Now()
			found, err := o.Search(t.Context(), text)
			if err != nil || len(found.Hits) == 0 {
				t.Fatalf("%q finds nobody: %v", text, err)
			}
			took[i] = time.Since(began).Round(100 * time.Microsecond)
		}
		slices.Sort(took[:])
		t.Logf("%-22q median %s, from %s to %s in %d runs", text, took[len(took)/2], took[0], took[len(took)-1], len(took))
	}
}
