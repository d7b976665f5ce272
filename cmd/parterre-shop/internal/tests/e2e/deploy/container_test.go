//go:build deploy

package deploy

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/internal/testing/poll"
)

// container has a root directory and a network of its own. Parterre's image is the real one; any other image is
// replaced by this machine's /usr and /etc.
type container struct {
	lab         *lab
	name, image string
	root        string
	user        string // as uid:gid
	env         []string
	input       string // a named pipe for standard input, or ""
	process     *process.Process
}

func (c *container) isParterre() bool { return strings.Contains(c.image, "parterre:") }

// newContainer creates a container with addresses, each in a network of 256.
func (l *lab) newContainer(name, image, user string, addresses ...string) *container {
	l.count++
	c := &container{lab: l, name: name, image: image, user: user, root: fmt.Sprint(l.dir, "/c", l.count)}
	if c.isParterre() {
		l.sh(`umask 022 && if [ ! -d image ]; then
				mkdir image && tar xOf "$2" $(tar xOf "$2" manifest.json | jq -r '.[0].Layers[0]') | tar xzC image
				# Unlike a release's programs, the tests' programs may need the C library.
				for library in $(ldd image/usr/bin/parterre | grep -o '/[^ ]*'); do install -D $library image$library; done
			fi
			cp -al image $1 && mount --bind $1 $1`, c.root, l.built+"/image.tar")
	} else {
		l.sh(`umask 022 && mkdir $1 && mount --bind $1 $1 && cd $1 && mkdir -m 1777 tmp
			for dir in usr etc; do
				mkdir -p $dir $1.$dir/{upper,work}
				mount -t overlay overlay -o lowerdir=/$dir,upperdir=$1.$dir/upper,workdir=$1.$dir/work $dir
			done
			ln -s usr/{bin,sbin,lib,lib64} . && rm -f etc/resolv.conf
			install -d -o 999 -g 999 -m 700 var/lib/postgresql/data && install -d -o 65534 -g 65534 prometheus`, c.root)
	}
	l.sh(`umask 022 && cd $1 && mkdir -p proc dev/shm && mount -t proc proc proc && mount -t tmpfs tmpfs dev/shm
		for device in dev/null dev/urandom; do touch $device && mount --bind /$device $device; done
		touch $1.net && unshare --net=$1.net ip link set lo up`, c.root)
	c.mount(l.dir+"/hosts", "/etc/hosts", true)
	for _, address := range addresses {
		l.sh(`net=${2%.*} inside="nsenter --net=$1.net ip"
			if ip link add b$net type bridge; then
				ip address add $net.254/24 dev b$net && ip link set b$net address 02:01:00:00:00:01 up
			fi
			ip link delete v$2 || true # of the former container at this address
			$inside link add e$net address $(printf 02:00:%x:%x:%x:%x ${2//./ }) type veth peer name v$2 netns 1
			ip link set v$2 master b$net up
			$inside address add $2/24 dev e$net && $inside link set e$net up
			$inside route replace $3 via $net.254`, c.root, address, labAddress)
	}
	return c
}

func (c *container) mount(source, target string, isReadOnly bool) {
	c.lab.sh(`umask 022
		if [ -d "$1" ]; then mkdir -p $2; else mkdir -p $(dirname $2) && touch $2; fi
		if $3; then mount --bind -r "$1" $2; else mount --bind "$1" $2; fi`, source, c.root+target, fmt.Sprint(isReadOnly))
}

// seal makes all but the mounted volumes read-only.
func (c *container) seal() {
	c.lab.sh(`for dir in $1 $1/usr $1/etc; do ! mountpoint -q $dir || mount -o remount,bind,ro $dir; done`, c.root)
}

func (c *container) sysctl(name, value string) {
	c.lab.sh(`echo $3 | nsenter --net=$1.net tee /proc/sys/${2//.//}`, c.root, name, value)
}

// entering returns the words that run a command in the container, with only its user's rights and its variables.
func (c *container) entering(command ...string) []string {
	path := "PATH=/usr/sbin:/usr/bin"
	if strings.HasPrefix(c.image, "postgres:") {
		path = "PATH=" + c.lab.sh(`ls -dv /usr/lib/postgresql/*/bin | tail -n 1`) + ":/usr/sbin:/usr/bin"
	}
	return slices.Concat([]string{"nsenter", "--net=" + c.root + ".net", "setpriv", "--no-new-privs", "env", "-i", path},
		c.env, []string{"chroot", "--userspec=" + c.user, "--groups=", c.root}, command)
}

func (c *container) try(command ...string) (out string, err error) {
	return c.lab.try(`exec "$@"`, c.entering(command...)...)
}

func (c *container) run(command ...string) (out string) {
	c.lab.t.Helper()
	return c.lab.sh(`exec "$@"`, c.entering(command...)...)
}

// start starts the container's process, and writes the script ~/in-NAME, which runs commands beside it.
func (c *container) start(command ...string) {
	script := "#!/bin/bash\nexec " + c.lab.sh(`printf '%q ' "$@"`, c.entering()...) + ` "$@"`
	e2e.Succeeds(c.lab.t, os.WriteFile(c.lab.dir+"/in-"+c.name, []byte(script), 0o600))

	words := c.entering(command...)
	if c.input != "" {
		words = append([]string{"sh", "-c", `exec "$@" <>"$0"`, c.input}, words...)
	}
	c.process = c.lab.launch(c.name, words...)
}

func (c *container) hasEnded() bool {
	select {
	case <-c.process.Exited():
		return true
	default:
		return false
	}
}

func (c *container) stop() {
	ctx, cancel := context.WithTimeout(c.lab.t.Context(), e2e.Patience)
	defer cancel()
	if c.hasEnded() {
		return
	}
	if err := c.process.Stop(ctx, syscall.SIGTERM); err != nil {
		c.lab.t.Error(err)
	}
}

// complete adds what an image adds to a container's command. A shop also gets the test's provider and mail server.
func (c *container) complete(entrypoint, args []string) []string {
	switch {
	case slices.Contains(entrypoint, "/usr/bin/parterre-shop"):
		c.env = append(c.env, c.lab.accounts...)
		return slices.Concat(entrypoint, args, []string{"--stripe=" + c.lab.bankURL})
	case entrypoint != nil:
	case c.isParterre():
		entrypoint = []string{"/usr/bin/parterre"}
	case strings.HasPrefix(c.image, "prom/prometheus:"):
		entrypoint = []string{"prometheus"}
	case strings.HasPrefix(c.image, "postgres:"):
		c.lab.sh(`echo postgres:x:999:999::/: >$1/etc/passwd`, c.root)
		entrypoint = []string{"sh", "-ec", postgresEntrypoint}
	}
	return slices.Concat(entrypoint, args)
}

// postgresEntrypoint does what PostgreSQL's image does at its first start.
const postgresEntrypoint = `export PGDATA=/var/lib/postgresql/data
	initdb --encoding=UTF8 --auth-local=trust --auth-host=scram-sha-256 --no-sync >/dev/null
	echo host all all all scram-sha-256 >>$PGDATA/pg_hba.conf
	pg_ctl start -o '-c listen_addresses='
	psql -v ON_ERROR_STOP=1 -f /docker-entrypoint-initdb.d/*.sql
	pg_ctl stop
	exec postgres -c 'listen_addresses=*'`

// awaitOrders waits until the relay has copied orders into this container's PostgreSQL.
func (c *container) awaitOrders(count string) {
	poll.For(c.lab.t, "the relay copies "+count+" orders", func() bool {
		out, _ := c.try("psql", "-Atc", "select count(*) from orders", "relay")
		return out == count
	})
}
