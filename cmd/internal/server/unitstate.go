package server

import (
	"context"
	"os/exec"
	"strings"
	"time"
)

// maxPropertyWait is how long systemd may take to tell a property.
const maxPropertyWait = 2 * time.Second

// NodeProperty returns a property of the node's unit, such as ActiveState, or "" if this server has no such unit or
// systemd does not answer.
func NodeProperty(ctx context.Context, name string) string {
	isInstalled := Exists("/usr/lib/systemd/system/"+NodeUnit) || Exists("/etc/systemd/system/"+NodeUnit)
	if !isInstalled || !Exists("/run/systemd/system") {
		return ""
	}

	ctx, cancel := context.WithTimeout(ctx, maxPropertyWait)
	defer cancel()
	value, err := exec.CommandContext(ctx, "systemctl", "show", "--value", "--property", name, NodeUnit).Output()
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(value))
}
