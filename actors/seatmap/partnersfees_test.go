package seatmap

import (
	"testing"

	"github.com/parterre/parterre/actors/feature"
)

func TestAPartnersSplitKeepsTheFeePerOrderFromItsLevelOn(t *testing.T) {
	for level, want := range map[uint8]Code{feature.PartnersFees - 1: CodeOK, feature.PartnersFees: CodeInvalid} {
		o := newLargeOrder(t, level, "1", Fee{Key: "post", Per: FeePerOrder, Amount: 7})
		hold := o.want(t, CodeOK, Request{Op: OpHold, Account: "agency", Add: standingPlaces("South", 2)}).ID
		o.want(t, want, Request{
			Op: OpSplit, ID: hold, Account: "agency", Add: standingPlaces("South", 1),
			BoxOffice: &BoxOfficeRequest{Into: ID{0xca, 0xfe}},
		})
	}
}
