//go:build deploy

package deploy

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// composed runs the services of deploy/compose, as `docker-compose config` resolves them, without Docker.
type composed struct {
	*lab
	running map[string]*container
	file    composeFile
}

type composeFile struct {
	Services map[string]composeService
	Secrets  map[string]struct{ File string }
}

type composeService struct {
	Image, User                string
	Entrypoint, Command, Tmpfs []string
	Environment, Sysctls       map[string]string
	ReadOnly                   bool           `json:"read_only"`
	CapDrop                    []string       `json:"cap_drop"`
	DependsOn                  map[string]any `json:"depends_on"`
	Healthcheck                struct{ Test []string }
	Networks                   map[string]struct {
		Address string `json:"ipv4_address"`
	}
	Ports []struct {
		Host      string `json:"host_ip"`
		Published string
		Target    int
	}
	Volumes, Secrets []struct {
		Type, Source, Target string
		ReadOnly             bool `json:"read_only"`
	}
}

// pinnedImage matches the name of an image with a version.
var pinnedImage = regexp.MustCompile(`:v?\d[\w.-]*$`)

// follow carries out a block of the page, and returns the output of its last command.
func (c *composed) follow(block string) (out string) {
	c.t.Helper()
	for line := range strings.Lines(strings.ReplaceAll(block, "docker compose exec -T ", "bash ~/in-")) {
		if !strings.HasPrefix(line, "docker compose ") {
			out = c.sh("cd deploy/compose\n" + line)
			continue
		}
		c.file = composeFile{}
		resolved := c.sh("cd deploy/compose && docker-compose config --format json 2>&1") // a warning spoils the JSON
		e2e.Succeeds(c.t, json.Unmarshal([]byte(resolved), &c.file))
		switch words := strings.Fields(line)[2:]; {
		case words[0] == "up" && len(words) == 2:
			c.up(slices.Sorted(maps.Keys(c.file.Services)))
		case words[0] == "up" && words[1] == "--detach":
			c.start(words[2:])
		case words[0] == "up":
			c.up(words[2:])
		case words[0] == "stop":
			var stopping sync.WaitGroup
			for _, name := range words[1:] {
				if service := c.running[name]; service != nil && service.process != nil {
					stopping.Go(service.stop)
				}
				delete(c.running, name)
			}
			stopping.Wait()
		case words[0] == "run":
			once, command := c.create(words[2], words[3:])
			out = once.run(command...)
		default:
			c.t.Fatalf("the test cannot run %s", line)
		}
	}
	return out
}

// start starts the services that do not run. Grafana only gets its volumes.
func (c *composed) start(names []string) {
	for _, name := range names {
		s := c.file.Services[name]
		if c.running[name] != nil {
			continue
		}
		c.up(slices.Sorted(maps.Keys(s.DependsOn)))
		service, command := c.create(name, s.Command)
		c.running[name] = service
		if name != "grafana" {
			service.start(command...)
		}
	}
}

// up starts services, and waits until they are healthy.
func (c *composed) up(names []string) {
	c.start(names)
	for _, name := range names {
		poll.For(c.t, name+" is healthy", func() bool { return c.isHealthy(name) })
	}
}

func (c *composed) isHealthy(name string) bool {
	for _, s := range c.running {
		if s.process != nil && s.hasEnded() {
			c.t.Fatalf("%s has ended: %v", s.name, s.process.Err())
		}
	}
	test := c.file.Services[name].Healthcheck.Test
	if test == nil {
		return true
	}
	_, err := c.running[name].try(test[1:]...)
	return err == nil
}

func (c *composed) create(name string, args []string) (made *container, command []string) {
	s := c.file.Services[name]
	if !s.ReadOnly || !slices.Contains(s.CapDrop, "ALL") || s.User < "1" || !pinnedImage.MatchString(s.Image) {
		c.t.Fatalf("%s must be read-only, without capabilities, not root, and of a named version", name)
	}
	var addresses []string
	for _, network := range slices.Sorted(maps.Keys(s.Networks)) {
		addresses = append(addresses, cmp.Or(s.Networks[network].Address, fmt.Sprint("172.29.80.", 128+c.count)))
	}
	made = c.newContainer(name, s.Image, s.User, addresses...)
	c.sh(`others=$(grep -v " $2$" hosts) && printf '%s\n%s %s\n' "$others" $1 $2 1<>hosts`, addresses[0], name)
	for key, value := range s.Environment {
		made.env = append(made.env, key+"="+value)
	}
	for key, value := range s.Sysctls {
		made.sysctl(key, value)
	}
	for _, v := range s.Volumes {
		if v.Type == "volume" { // a new volume copies the image's directory, or else belongs to root
			v.Source = c.sh(`[ -d $1 ] || cp -a $2 $1 || mkdir $1; realpath $1`, "volume-"+v.Source, made.root+v.Target)
		}
		made.mount(v.Source, v.Target, v.ReadOnly)
	}
	for _, secret := range s.Secrets {
		made.mount(c.file.Secrets[secret.Source].File, secret.Target, true)
	}
	for _, tmpfs := range s.Tmpfs {
		c.sh(`mkdir -p ${1%:*} && mount -t tmpfs -o mode=755,${1#*:} tmpfs ${1%:*}`, made.root+tmpfs)
	}
	command = made.complete(s.Entrypoint, args)
	made.seal()
	return made, command
}

func TestDeployWithCompose(t *testing.T) {
	inLab(t, func(l *lab) {
		c := &composed{lab: l, running: map[string]*container{}}
		page := l.blocksOf("deploy/compose/README.md", 9)
		start, addRelay, backUp, erase := page[0], page[1], page[2], page[3]
		restoreShop, restoreNodes := page[4]+"\n"+page[5], page[6]+"\n"+page[7]
		l.sh("chmod -R go= deploy") // as after a checkout with a strict umask
		c.refuses("docker-compose config", "run prepare.sh first")
		c.refuses("./prepare.sh tickets.example /mnt/backup ~/tickets.pem", "write the URL as")
		c.refuses("./prepare.sh https://tickets.example /mnt/none ~/tickets.pem", "does not exist")
		c.refuses("./prepare.sh https://tickets.example /mnt/backup ~/tickets.crt", "and its key")

		boss := c.follow(start)
		c.refuses(start, "nothing was changed")
		l.resolve("tickets.example", c.file.Services["proxy"].Networks["default"].Address)
		l.useKey(boss, client.Options{Endpoints: []string{"http://n2:8080"}})
		l.openSale()
		l.SignIn(t, "/staff/", boss).Sees(shoptest.Event).Get("/staff/payments").Sees("Stripe")
		anna := l.sell("anna")
		c.checkAccess()

		c.follow(addRelay)
		c.running["postgres"].awaitOrders("1")
		c.refuses("bash ~/in-backup psql -c '' relay", "permission denied")
		c.checkOldBackups(backUp)

		ben := l.sell("ben") // no backup has this purchase
		c.refuses("bash ~/in-backup sh /backup.sh restore", "the database has a shop")
		c.follow(strings.Replace(erase, "buyer.example", "buyer.test", 1))
		c.follow(restoreShop)
		l.keeps(anna, ben)
		c.refuses(strings.NewReplacer("docker compose exec -T ", "bash ~/in-", "buyer.example", "buyer.test").Replace(erase),
			"nothing was erased") // the restore has repeated the erasure
		c.checkMonitoring()

		c.follow(strings.Replace(restoreNodes, "2027-03-01T20:04:00Z", time.Now().Format(time.RFC3339Nano), 1))
		l.sh(`PARTERRE_KEY=$2 "$1/parterre" event state on_sale $3 --endpoints http://n2:8080`,
			l.built, boss, shoptest.Event)
		c.running["n1"].process.Kill()
		l.awaitPage(l.Shop)
		e2e.NewBuyer(t).Get(l.Shop).Sees("/e/" + shoptest.Event).Get("/e/" + shoptest.Event).Sees(`name="quantity"`)
		cleo := l.sell("cleo")
		l.keeps(anna, ben, cleo)

		c.follow("docker compose stop " + strings.Join(slices.Collect(maps.Keys(c.running)), " "))
		l.sh("rm -r volume-* && mv deploy/compose/.env .") // the machine is lost
		c.refuses(start, "backups of another installation")
		l.sh("mv .env deploy/compose")
		c.follow(page[8])
		newest := l.sh(`cd /mnt/backup/nodes && ls -td --time=birth */ | sed -n 1p`) // the restore began a second cluster
		c.follow(strings.NewReplacer("/backup", "/backup/"+newest, " --at 2027-03-01T20:04:00Z", "",
			"--database-is-current", "--next-invoice 1").Replace(restoreNodes) + "\ndocker compose up --wait")
		l.keeps(anna, ben, cleo)
		c.refuses(`grep -Ff <(grep -E '_(PASSWORD|KEY)=' .env | cut -d= -f2; cat secrets/shop.keys) ~/*.log`,
			"exit status 1")
	})
}

func (c *composed) refuses(script, reason string) {
	c.t.Helper()
	if _, err := c.try("cd deploy/compose\n" + script); err == nil || !strings.Contains(err.Error(), reason) {
		c.t.Fatalf("%s must fail with %q: %v", script, reason, err)
	}
}

func (c *composed) checkAccess() {
	var public []string
	for name, s := range c.file.Services {
		for _, port := range s.Ports {
			if port.Host != "127.0.0.1" {
				public = append(public, fmt.Sprint(name, " ", port.Published, ":", port.Target))
			}
		}
	}
	if !slices.Equal(public, []string{"proxy 80:80", "proxy 443:443"}) {
		c.t.Errorf("these ports are public: %q", public)
	}
	if at := e2e.NewBuyer(c.t).Get("http://tickets.example/").At; at.Scheme != "https" {
		c.t.Errorf("a buyer without TLS ends at %s", at)
	}
	for _, address := range []string{"http://n1:8080/v1/events", c.Shop + "/v1/events/" + shoptest.Event + "/live"} {
		if status := c.statusAt(address); status != http.StatusUnauthorized {
			c.t.Errorf("%s gives %d without a key", address, status)
		}
	}
	c.refuses("bash ~/in-proxy bash -c ': </dev/tcp/n1/7080'", "Connection refused")
}

// checkOldBackups checks that old backups are reported, and are deleted only after a new backup.
func (c *composed) checkOldBackups(backUp string) {
	c.sh(`cd /mnt/backup/shop && touch -d '29 days ago' shop-* && touch -d '32 days ago' shop-0.backup notes`)
	c.refuses("bash ~/in-backup env PGDATABASE=postgres sh /backup.sh", "nothing was written or deleted")
	if c.isHealthy("backup") {
		c.t.Error("the service is healthy without a recent backup")
	}
	c.sh(`test -e /mnt/backup/shop/shop-0.backup`)
	c.follow("docker compose stop backup\ndocker compose up --wait backup") // it makes up for last night
	c.follow(backUp)
	files := c.sh(`cd /mnt/backup/shop && stat -c '%n %a' $(ls -A)`)
	if !regexp.MustCompile(`^notes \d+(\nshop-2\S+ 600){3}$`).MatchString(files) {
		c.t.Errorf("the directory of backups has\n%s", files)
	}
}

// checkMonitoring reads Grafana's files as its user, and follows them to the dashboards and to Prometheus.
func (c *composed) checkMonitoring() {
	grafana := c.running["grafana"]
	files := grafana.run("sh", "-c", "cat /etc/grafana/provisioning/*/parterre.yaml")
	dashboards := regexp.MustCompile(`path: ([\w/]+)`).FindStringSubmatch(files)[1]
	grafana.run("cat", dashboards+"/parterre.json", dashboards+"/on-sale.json")
	api := regexp.MustCompile(`http://[\w:]+`).FindString(files) + "/api/v1/"
	c.awaitPage(api + "rules")
	e2e.NewBuyer(c.t).Get(api + "rules").Sees("ParterreShopCannotSell").
		Get(api + "query?query=" + url.QueryEscape(`sum(up{job=~"parterre(-shop|-relay)?"})`)).Sees(`,"5"]`)
}
