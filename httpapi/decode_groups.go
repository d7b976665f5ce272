package httpapi

import (
	"slices"
	"strconv"
	"strings"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
)

// This file reads the bodies of a hold and of a confirmation in a group of events (groups.go). Such a body has a value
// for each event, which becomes one part of the command.

// readGroupHold reads each event's hold request and pass.
func (d *decoder) readGroupHold(c *command.Command, passes map[string]string) {
	hasEvents := false
	d.fields(&form{names: "buyer events expected_total metadata", nullable: "metadata"}, func(name string) bool {
		switch name {
		case "buyer":
			c.Request.Buyer = d.Words(seatmap.MaxBuyerChars, emptyOK)
		case "events":
			hasEvents = true
			d.readParts(c, func(part *command.Command) { d.readGroupPart(part, passes) })
		case "expected_total":
			c.Request.WithBoxOffice().ExpectedTotal = d.total()
		case "metadata":
			c.Request.WithBoxOffice().Metadata = d.metadata()
		default:
			return false
		}
		return true
	})
	d.Required("events", hasEvents)
}

// readParts reads an object that has a value for each event, by the event's key without the group.
func (d *decoder) readParts(c *command.Command, read func(part *command.Command)) {
	d.Entries(func(name string) {
		part := command.Command{Kind: command.KindEvent, Event: c.Event + ":" + name}
		part.Request.Op = c.Request.Op
		if reason := eventKeyReason(part.Event); reason != "" {
			if strings.HasPrefix(name, c.Event+":") {
				reason = "must be the event's key without the group, as " + nameInGroup(name)
			}
			d.Reject("its name " + reason)
			d.Skip()
			return
		}

		read(&part)
		c.Parts = append(c.Parts, part)
	})

	// Sorting makes equal bodies equal commands, and lets checkGroup find an event that is named twice.
	slices.SortFunc(c.Parts, func(x, y command.Command) int { return strings.Compare(x.Event, y.Event) })
	if len(d.Errors) == 0 && !d.Stopped() {
		d.checkGroup(c)
	}
}

// readGroupPart reads one event's part of a group's hold, and adds its waiting-room pass to passes.
func (d *decoder) readGroupPart(part *command.Command, passes map[string]string) {
	errorsBefore := len(d.Errors)
	outer := d.Enter() // errors name their fields as in a single hold
	d.operation(&part.Request, func(d *decoder, req *seatmap.Request) {
		d.fields(&formOfGroupPart, func(name string) bool {
			if name == "pass" {
				passes[part.Event] = d.Line(maxTokenText, emptyOK)
				return true
			}
			return d.groupPartField(name, req)
		})
	})
	d.Scope = outer

	// Put the part's own path before the fields of its errors.
	for i := range d.Errors[errorsBefore:] {
		fieldErr := &d.Errors[errorsBefore+i]
		fieldErr.Field = d.FieldIn(fieldErr.Field)
	}
}

// checkGroup refuses a command that names no event or one event twice, or is so large that it would block its partition
// for too long.
func (d *decoder) checkGroup(c *command.Command) {
	places := 0
	bestAvailableParts := 0
	for i := range c.Parts {
		req := &c.Parts[i].Request
		places += countPlaces(&req.Add) + int(req.BestAvailable.Quantity)
		if req.BestAvailable.Quantity > 0 {
			bestAvailableParts++
		}
		if i > 0 && c.Parts[i-1].Event == c.Parts[i].Event {
			d.Reject("must name each event once")
		}
	}

	checkLimit := func(count, limit int, what string) {
		if count > limit {
			d.Reject("must have at most " + strconv.Itoa(limit) + " " + what)
		}
	}
	checkLimit(len(c.Parts), command.MaxGroupEvents, "events")
	checkLimit(places, command.MaxGroupPlaces, "places")
	checkLimit(bestAvailableParts, command.MaxGroupChoices, "events with a best_available")
	if len(c.Parts) == 0 {
		d.Reject("name at least one")
	}
}

// readGroupConfirm reads the confirmation of a group's hold, or of holds that were made one by one. An id that cannot
// exist stays zero, and its event refuses it as unknown.
func (d *decoder) readGroupConfirm(c *command.Command) {
	isObject := d.fields(&formOfGroupConfirm, func(name string) bool {
		if name != "holds" {
			return d.groupConfirmField(name, &c.Request)
		}
		d.readParts(c, func(part *command.Command) {
			part.Request.ID, _ = seatmap.ParseID(d.Words(seatmap.MaxBuyerChars, notEmpty))
		})
		return true
	})

	hasGroupHold := d.subjectID != "" // the value of the field "hold"
	if hasGroupHold && len(c.Parts) > 0 {
		d.RejectAt("holds", "name a group's hold, or a hold for each event, not both")
	}
	isRefusedAlready := !isObject || len(d.Errors) > 0
	d.Required("hold", hasGroupHold || len(c.Parts) > 0 || isRefusedAlready)
}
