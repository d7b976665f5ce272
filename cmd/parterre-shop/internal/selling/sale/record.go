package sale

import (
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/httpapi/client"
)

// A record is what the cluster keeps of a purchase, in the metadata of its orders, so that a database from a backup can
// be brought up to date. It is signed and not sealed: it names nobody, and a repeated request needs the same bytes.
//
// Its text is a version's digit, MessagePack in base64, a dot and the signature, cut into "shop.0", "shop.1" and so on.
type record struct {
	stamp    `msgpack:",inline"`
	Purchase string `msgpack:"p"`
	Language string `msgpack:"l,omitempty"`
	Payer    string `msgpack:"y,omitempty"`
	Provider string `msgpack:"v,omitempty"`
	Payment  string `msgpack:"m,omitempty"`
	Amount   int64  `msgpack:"a,omitempty"`
	Currency string `msgpack:"z,omitempty"`
	ByStaff  bool   `msgpack:"t,omitempty"`
	Billing  string `msgpack:"b,omitempty"`
	PayUntil int64  `msgpack:"u,omitempty"` // of an invoice
	DueFor   int64  `msgpack:"f,omitempty"`
	Entry    string `msgpack:"g,omitempty"` // of a ballot

	Edition         string `msgpack:"e,omitempty"`
	HasNewCards     bool   `msgpack:"c,omitempty"` // its gift cards got other codes with that edition
	OldCodes        string `msgpack:"k,omitempty"`
	IsSettledByHand bool   `msgpack:"h,omitempty"`
	Doubted         int64  `msgpack:"d,omitempty"`

	Lines    []*recordedLine   `msgpack:"L"` // an entry is nil if there was no room: its own orders describe it
	Sums     []recordedSum     `msgpack:"S,omitempty"`
	Invoices []recordedInvoice `msgpack:"I,omitempty"` // the newest, as many as there is room for
	Exchange *recordedExchange `msgpack:"X,omitempty"`
	Kinds    map[string]string `msgpack:"K,omitempty"` // of its events that sell gift cards or take donations
}

// stamp says when and where a record was written. A record is not rewritten for its stamp alone.
type stamp struct {
	Serial int64  `msgpack:"n,omitempty"` // the column recorded
	Round  int    `msgpack:"r,omitempty"`
	Own    int    `msgpack:"o,omitempty"` // the index of the line whose order has this record
	IsSold bool   `msgpack:"s,omitempty"`
	Reason string `msgpack:"w,omitempty"`
}

type recordedLine struct {
	ID      string         `msgpack:"i,omitempty"` // "" = the same as Hold
	Event   string         `msgpack:"e"`
	Hold    string         `msgpack:"h"`
	IsExtra bool           `msgpack:"x,omitempty"`
	NoFee   bool           `msgpack:"f,omitempty"`
	Others  int            `msgpack:"n,omitempty"` // further dates of a season, whose orders have the same record
	Group   string         `msgpack:"g,omitempty"` // the hold of a group
	Season  []string       `msgpack:"s,omitempty"` // ID, Group and Type of its SeasonRequest
	Rates   []recordedRate `msgpack:"v,omitempty"` // the backup may lack them, or have older ones
}

type recordedRate struct {
	Event    string `msgpack:"e,omitempty"` // "" = all dates of the line that have no rate before this one
	Category string `msgpack:"c,omitempty"`
	VAT      int    `msgpack:"v,omitempty"`
}

// recordedSum is what was paid in one way outside the provider, less what went back.
type recordedSum struct {
	Means  string `msgpack:"m"`
	Ticket string `msgpack:"t,omitempty"` // of a gift card that was bought, whose ID can change
	Card   string `msgpack:"c,omitempty"` // the ID of any other gift card
	Source string `msgpack:"s,omitempty"`
	Amount int64  `msgpack:"a"`
	IsOut  bool   `msgpack:"o,omitempty"` // transfers in and out stand apart, since the bank's files are read again
}

type recordedInvoice struct {
	Number    int64      `msgpack:"n"`
	Printed   string     `msgpack:"p"`
	Reference string     `msgpack:"r"`
	At        int64      `msgpack:"a"`
	Total     int64      `msgpack:"t"`
	ToPay     int64      `msgpack:"o,omitempty"`
	Taxes     [][3]int64 `msgpack:"v,omitempty"` // rate, gross and VAT
}

type recordedExchange struct {
	Instead    string `msgpack:"i"`
	Edition    string `msgpack:"e,omitempty"`
	Key        string `msgpack:"k,omitempty"`
	Worth      int64  `msgpack:"w,omitempty"`
	Credit     int64  `msgpack:"c,omitempty"`
	IsSwapping bool   `msgpack:"g,omitempty"` // the old tickets may be cancelled
	IsSwapped  bool   `msgpack:"d,omitempty"` // their money has moved, too
}

const (
	recordVersion = "1"
	recordPurpose = "record"
	// An order's metadata has 16 names with values of 200 characters. Four names are left for others.
	recordNames, recordValue = 12, 200
)

var errRecordTooLarge = errors.New("sale: the record does not fit into an order's metadata")

func recordName(i int) string { return "shop." + strconv.Itoa(i) }

// metadata returns the record as an order keeps it. For lack of room it leaves out other lines, old invoices and VAT.
func (r record) metadata(keys *store.Keys) (client.Metadata, error) {
	for hasAllLines := true; ; hasAllLines = false {
		var packed strings.Builder
		encoder := msgpack.NewEncoder(&packed)
		encoder.UseCompactInts(true)
		encoder.SetSortMapKeys(true)
		if err := encoder.Encode(&r); err != nil {
			return nil, err
		}
		text := keys.Link(recordPurpose, recordVersion+base64.RawURLEncoding.EncodeToString([]byte(packed.String())))
		switch {
		case len(text) <= recordNames*recordValue:
			m := client.Metadata{}
			for value := range slices.Chunk([]byte(text), recordValue) {
				m[recordName(len(m))] = string(value)
			}
			return m, nil
		case hasAllLines:
			lines := make([]*recordedLine, len(r.Lines))
			lines[r.Own], r.Lines = r.Lines[r.Own], lines
		case len(r.Invoices) > 1:
			r.Invoices = r.Invoices[1:]
		case r.Lines[r.Own].Rates != nil: // a long season with many rates
			r.Lines[r.Own] = new(*r.Lines[r.Own])
			r.Lines[r.Own].Rates = nil
		default:
			return nil, errRecordTooLarge
		}
	}
}

func recordText(m client.Metadata) (text string) {
	for i := 0; m[recordName(i)] != ""; i++ {
		text += m[recordName(i)]
	}
	return text
}

// readRecord returns the record in an order's metadata, or nil if it has none that this shop has signed.
func readRecord(keys *store.Keys, m client.Metadata) (*record, error) {
	if len(m) == 0 {
		return nil, nil
	}
	text, isSigned := keys.ReadLink(recordPurpose, recordText(m))
	if !isSigned {
		return nil, nil
	}
	text, isKnown := strings.CutPrefix(text, recordVersion)
	if !isKnown {
		return nil, fmt.Errorf("sale: an order has a record of version %.1s: run a newer shop", text)
	}
	r := &record{}
	packed, err := base64.RawURLEncoding.DecodeString(text)
	return r, errors.Join(err, msgpack.Unmarshal(packed, r))
}

// isNewer reports whether a record was written after another of its purchase, which may be nil.
func (r *record) isNewer(than *record) bool {
	return than == nil || cmp.Or(cmp.Compare(r.Serial, than.Serial), r.Round-than.Round) > 0
}
