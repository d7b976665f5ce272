package testhosts

import (
	"bufio"
	"fmt"
	"os"
	"strings"
	"time"
)

// HandUsage explains the script that [Lab.LeaveToAPerson] writes.
const HandUsage = `bin/hosts/on 1 ['COMMANDS']        root's shell on 10.0.0.1
bin/hosts/on desk ['COMMANDS']     this machine's files and programs, in the hosts' network
bin/hosts/on kill|boot|replace 1   power off; power on; a fresh server with an empty disk
bin/hosts/on cut|reconnect 1       drop all of its packets, and end that
bin/hosts/on name 1                point the shop's name to it
bin/hosts/on delay 1 2 40 0.01     40 ms and 1 % loss each way between two hosts
bin/hosts/on end                   remove everything`

// onScript takes the lab's process and a directory that exists only in the lab.
const onScript = `#!/bin/sh
lab=/proc/%s dir='%s'
[ -p "$lab/root$dir/orders" ] || { echo "the hosts have ended, or you are not root" >&2; exit 1; }
inside() { exec nsenter --mount=$lab/ns/mnt --net=$lab/ns/net --pid=$lab/ns/pid_for_children env -C "$PWD" "$@"; }
where=$1
shift
case $where in
desk) inside bash ${1:+-c "$*"} ;;
[0-9]*) inside sh "$dir/enter$where" bash ${1:+-c "$*"} ;;
end) echo end >"$lab/root$dir/orders" ;;
*) echo "$where $*" >"$lab/root$dir/orders" && ! grep . "$lab/root$dir/answer" ;;
esac
`

// LeaveToAPerson writes the script bin/hosts/on, and obeys it until the person ends the lab.
func (l *Lab) LeaveToAPerson(shopName string) {
	dir, script := l.Dir+"/overlays", l.Built+"/on"
	l.Shell(`mkfifo overlays/orders overlays/answer`)
	orders, err := os.OpenFile(dir+"/orders", os.O_RDWR, 0)
	check(l.t, err)
	l.writeEntrances(dir)
	check(l.t, os.WriteFile(script, fmt.Appendf(nil, onScript, os.Getenv(keeperVariable), dir), 0o755))
	for lines := bufio.NewScanner(orders); lines.Scan() && lines.Text() != "end"; {
		complaint := l.obey(lines.Text(), shopName)
		l.writeEntrances(dir)
		check(l.t, os.WriteFile(dir+"/answer", []byte(complaint), 0))
	}
	check(l.t, os.Remove(script))
}

func (l *Lab) writeEntrances(dir string) {
	for number, h := range l.hosts {
		script := "exec '" + strings.Join(h.Entering(), "' '") + `' "$@"`
		check(l.t, os.WriteFile(fmt.Sprint(dir, "/enter", number), []byte(script), 0o600))
	}
}

func (l *Lab) obey(order, shopName string) (complaint string) {
	var verb string
	var number, other, millis int
	var loss float64
	_, _ = fmt.Sscan(order, &verb, &number, &other, &millis, &loss) // most orders are shorter
	h := l.hosts[number]
	if h == nil {
		return HandUsage
	}
	actions := map[string]func(){
		"kill": h.Kill, "boot": h.Boot, "replace": h.Replace, "cut": h.Cut, "reconnect": h.Reconnect,
		"name": func() { l.Resolve(shopName, h) },
	}
	switch {
	case verb == "boot" && h.first.Load() != nil:
		return "that host runs already"
	case verb == "delay" && l.hosts[other] != nil && other != number:
		l.Distance(h, l.hosts[other], time.Duration(millis)*time.Millisecond, loss)
	case actions[verb] != nil:
		actions[verb]()
	default:
		return HandUsage
	}
	return ""
}
