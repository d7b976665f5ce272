package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/httpapi/client"
)

// warnOfRoom remarks on the settings of a room that do less than they seem to.
func (c *roomConfig) warnOfRoom(ctx context.Context, api *client.Client, r *client.Room) {
	if r.Room != "" && opensBeforeItsSale(r) {
		fmt.Fprintln(c.remarks, "This room lets nobody in until one of its allotments is on sale. The event must be on_sale,\n"+
			`and an allotment opens with the event unless "parterre allotment put --opens" gives it a time.`)
	}
	if r.MaxPlacesPerBuyer == 0 || r.Mode == "open" {
		return
	}

	if r.Join == "anyone" {
		fmt.Fprintln(c.remarks, "Anybody can join this room, so one visitor can buy max_places_per_buyer\n"+
			"under each of many names. To limit a person, set join=invitation, and invite each buyer by name.")
	}

	keys, err := c.visibleKeys(ctx, api)
	if err != nil {
		fmt.Fprintf(c.remarks, "The keys could not be read, so partners who sell behind this room are not named: %v\n", err)
		return
	}
	if partners := partnersBehind(r, keys); len(partners) > 0 {
		fmt.Fprintf(c.remarks, "These partners may sell behind this room: %s.\n"+
			"Each account counts max_places_per_buyer for itself, so one visitor can buy that many from each seller.\n"+
			"To prevent that, let only one account sell this room's places.\n", strings.Join(partners, ", "))
	}
}

// opensBeforeItsSale reports whether a room has opened, or will open, while none of its places is on sale.
func opensBeforeItsSale(r *client.Room) bool {
	if r.Phase == "before" || r.Phase == "pre_queue" {
		return r.OpensAt != nil && r.SaleOpensAt != nil && r.OpensAt.Before(*r.SaleOpensAt)
	}
	return r.Phase == "sale_not_open"
}

// visibleKeys returns the cluster's keys, or none if the caller may not list them. It asks for the caller's roles first,
// since a refused request would count towards the alert on unauthorized requests.
func (c *askConfig) visibleKeys(ctx context.Context, api *client.Client) ([]client.Key, error) {
	if c.askedSocket() != "" { // the node's owner needs no key
		return api.Keys(ctx)
	}

	me, err := api.Me(ctx)
	if client.CodeOf(err) == client.CodeKeyRequired {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if !slices.Contains(me.Roles, ops.Operator.String()) {
		return nil, nil
	}
	return api.Keys(ctx)
}

// partnersBehind returns the sorted accounts of the partners whose keys may sell places that a room guards.
func partnersBehind(r *client.Room, keys []client.Key) []string {
	guarded := r.Allotments
	if r.Room == "" {
		guarded = []string{seatmap.OpenPlaces}
	}

	var accounts []string
	for _, key := range keys {
		reach := access.Grant{Key: &access.Key{Events: key.Events, Allotments: key.Allotments}}
		if key.Partner && reach.AllowsEvent(r.Event) && slices.ContainsFunc(guarded, reach.AllowsAllotment) {
			accounts = append(accounts, key.Account)
		}
	}

	slices.Sort(accounts)
	return slices.Compact(accounts)
}
