package testhosts

// KillBefore runs a script, and kills the program that is about to call systemctl with these arguments.
func (h *Host) KillBefore(arguments, script string) { h.killAt(arguments, "true", script) }

// KillAfter works like KillBefore, but lets systemctl do its work first.
func (h *Host) KillAfter(arguments, script string) { h.killAt(arguments, `systemctl "$@"`, script) }

// killAt puts a systemctl before the host's own that runs a last command, and then kills its caller.
func (h *Host) killAt(arguments, last, script string) {
	h.Run("mkdir -p /var/lib/killer")
	h.Write("/var/lib/killer/systemctl", `#!/bin/sh
		PATH=${PATH#*:}
		[ "$*" = '`+arguments+`' ] || exec systemctl "$@"
		`+last+`
		kill -KILL $PPID`)
	h.Run("chmod +x /var/lib/killer/systemctl; PATH=/var/lib/killer:$PATH; code=0; " + script + " || code=$?; [ $code = 137 ]")
}
