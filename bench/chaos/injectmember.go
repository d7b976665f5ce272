package chaos

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/httpapi/client"
)

// memberPatience bounds one step of a membership change. A step needs a majority, so it may have to wait for other
// faults to end.
const memberPatience = 90 * time.Second

// membership is a pseudo-node whose lock allows one membership change at a time. A lost node also loses its disk, and
// no log survives the loss of a majority of disks.
var membership = &nodes.Node{Name: "the members"}

// replace kills and removes a node and its disk, and adds a node with a new name. The new node takes over the HTTP
// address, so the load keeps its endpoints.
func (w *world) replace(ctx context.Context, f Fault) (string, error) {
	lost := w.targets(ctx, f)[0]
	if !w.lock(f.turn, lost, membership) {
		return "", errSkipped
	}
	defer w.unlock(lost, membership)

	w.kill(lost)
	sleep(ctx, f.For)
	hit := lost.Name
	if err := w.remove(ctx, lost.Name); err != nil {
		return hit, err
	}

	// Partial result: if the new node has started but gets no vote, it must still take the lost node's place.
	next, err := w.join(ctx, lost)
	if next == nil {
		return hit, err
	}
	hit += " by " + next.Name
	err = errors.Join(err, w.removeVolume(lost))

	w.mu.Lock()
	w.members = slices.Clone(w.members)
	w.members[slices.Index(w.members, lost)] = next
	w.mu.Unlock()
	return hit, err
}

// extra adds one more voter and removes it again.
func (w *world) extra(ctx context.Context, f Fault) (string, error) {
	if !w.lock(f.turn, membership) {
		return "", errSkipped
	}
	defer w.unlock(membership)

	n, err := w.join(ctx, nil)
	if err != nil {
		if n == nil {
			return "", err
		}
		return n.Name, err
	}

	w.expect(n.Name) // a node that is removed stops itself
	if err := w.remove(ctx, n.Name); err != nil {
		return n.Name, err
	}
	w.kill(n)
	return n.Name, w.removeVolume(n)
}

// join starts a node under a new name and makes it a voter. If the node has started, it is returned even with an error.
func (w *world) join(ctx context.Context, at *nodes.Node) (*nodes.Node, error) {
	w.mu.Lock()
	w.joined++
	name := fmt.Sprintf("n%d", w.o.Nodes+w.joined)
	w.mu.Unlock()
	var members []string
	for _, n := range w.nodes() {
		if n != at {
			members = append(members, n.Advertised)
		}
	}
	n, err := w.plan.PlanJoin(name, at, members)
	if err != nil {
		return nil, err
	}
	if at != nil {
		n.Use(at.Binary()) // a replacement runs the lost node's version until the upgrade
	}
	err = w.changeMembers(ctx, name+" is not added",
		func(m *client.Members) bool { return stateOf(m, name) != "" },
		func(ctx context.Context) error {
			_, err := w.api.AddMember(ctx, client.NewMember{Node: name, Peer: n.Advertised, HTTP: n.HTTP, Role: "voter"})
			return err
		})
	if err != nil {
		return nil, err
	}
	if err := w.start(n); err != nil {
		return nil, err
	}
	return n, w.changeMembers(ctx, name+" gets no vote",
		func(m *client.Members) bool { return stateOf(m, name) == "voter" },
		func(ctx context.Context) error {
			_, err := w.api.PromoteMember(ctx, name)
			return err
		})
}

func (w *world) remove(ctx context.Context, name string) error {
	return w.changeMembers(ctx, name+" is not removed",
		func(m *client.Members) bool {
			return stateOf(m, name) == "" && slices.ContainsFunc(m.Removed,
				func(r client.RemovedMember) bool { return r.Node == name })
		},
		func(ctx context.Context) error {
			_, err := w.api.RemoveMember(ctx, name)
			return err
		})
}

func stateOf(m *client.Members, name string) string {
	for _, n := range m.Members {
		if n.Node == name {
			return n.State
		}
	}
	return ""
}

// changeMembers retries a change until it is done. The cluster rightly refuses it while another change is pending or a
// node lags. Retries are harmless.
func (w *world) changeMembers(ctx context.Context, otherwise string, done func(*client.Members) bool,
	ask func(context.Context) error,
) error {
	ctx, cancel := context.WithTimeout(ctx, memberPatience)
	defer cancel()
	var last error
	for {
		m, err := w.api.Members(ctx)
		if err == nil && done(m) {
			return nil
		}
		if err == nil {
			err = ask(ctx)
		}
		if err != nil && !errors.Is(err, context.DeadlineExceeded) {
			last = err
		}
		if !sleep(ctx, 100*time.Millisecond) {
			if errors.Is(ctx.Err(), context.DeadlineExceeded) {
				w.problem("A CHANGE OF MEMBERS IS NOT DONE: %s after %s: %v", otherwise, memberPatience, last)
			}
			return fmt.Errorf("chaos: %s: %w", otherwise, errors.Join(ctx.Err(), last))
		}
	}
}
