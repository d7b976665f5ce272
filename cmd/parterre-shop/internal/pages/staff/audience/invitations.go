package audience

import (
	"net/http"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/newsletter"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

const invitationsRoute = "/staff/events/{event}/room/invitations"

// invitationsPage invites people to an event's waiting room.
type invitationsPage struct {
	Sent        newsletter.Sent
	SeesMembers bool
}

func showInvitations(v *frame.Visit, e *catalog.Event) (err error) {
	p := &invitationsPage{SeesMembers: v.Covers(shows.All)}
	if p.Sent, err = v.Letters.Invited(v.R.Context(), e.Key()); err != nil {
		return err
	}
	return v.Show("invitations", "Invitations to the waiting room", p)
}

// invite shows who will be invited, and then queues their mails.
func invite(v *frame.Visit, e *catalog.Event) error {
	trial, err := v.Letters.RoomInvitation(v.R.Context(), e.Key(), "trial")
	switch {
	case client.CodeOf(err) == client.CodeNotAllowed:
		return frame.Refuse(http.StatusConflict, "For invitations, the shop’s own key needs the role planner.")
	case err != nil:
		return err
	case trial == nil:
		return frame.Refuse(http.StatusConflict, "Under “Waiting room”, first let only invited people join.")
	}
	addresses, understood, err := readGuests(v)
	if err != nil {
		return err
	}
	if !v.IsSure() {
		return v.Ask(v.T("Invite these people?"), v.T("Send the invitations"), understood...)
	}
	count, err := v.Letters.Invite(e.Key(), trial.Round, addresses, v.Lang)
	if err != nil {
		return err
	}
	return v.Done(v.EventPath("/room/invitations"), "New invitations: %s. Invited already: %s.", count, len(addresses)-count)
}

// readGuests returns the addresses that a form names, and words that describe them.
func readGuests(v *frame.Visit) (addresses, understood []string, err error) {
	if v.Field("to") == newsletter.Members {
		if err := v.CheckShop(); err != nil {
			return nil, nil, err
		}
		if addresses, err = v.Members.Addresses(v.R.Context()); err != nil {
			return nil, nil, err
		}
		return addresses, []string{v.Count(len(addresses), "member")}, nil
	}

	list, err := readAddresses(v, "addresses")
	if err != nil {
		return nil, nil, err
	}
	understood = append([]string{strings.Join(list.Values, ", ")}, v.LeftOut(list.LeftOut)...)
	return list.Values, understood, checkReach(v, list.Values)
}
