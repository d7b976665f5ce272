//go:build deploy

package deploy

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

// kubelet runs the pods that Kubernetes' real API server and controllers create, and reports their state.
type kubelet struct {
	*lab
	api  *http.Client
	pods map[string]*runningPod // by UID
	// addresses has the address of each pod by its name. A pod that is created again keeps it, as /etc/hosts only grows.
	addresses map[string]string
	hasTLS    bool
	boss      string // the operator's API key
}

type runningPod struct {
	*container
	address    string
	ports      map[string]string // host:port by name
	probes     []string          // URLs
	isReported bool
}

type podObject struct {
	Metadata struct{ Name, UID, DeletionTimestamp string }
	Spec     struct {
		Hostname, Subdomain, RestartPolicy string
		SecurityContext                    struct{ RunAsUser, FSGroup int }
		Containers                         []podContainer
		Volumes                            []podVolume
	}
}

type podContainer struct {
	Image         string
	Command, Args []string
	Stdin         bool
	Env           []struct {
		Name, Value string
		ValueFrom   struct{ FieldRef, ConfigMapKeyRef, SecretKeyRef *podReference }
	}
	EnvFrom []struct{ SecretRef podReference }
	Ports   []struct {
		Name          string
		ContainerPort int
	}
	StartupProbe, ReadinessProbe, LivenessProbe podProbe
	SecurityContext                             struct{ ReadOnlyRootFilesystem bool }
	VolumeMounts                                []struct {
		Name, MountPath string
		ReadOnly        bool
	}
}

type podProbe struct{ HTTPGet struct{ Path, Port string } }

type podVolume struct {
	Name                                     string
	Secret, ConfigMap, PersistentVolumeClaim *podReference
}

type podReference struct {
	Name, SecretName, ClaimName, Key, FieldPath string
	DefaultMode                                 int
	Optional                                    bool
}

// startKubernetes starts a control plane whose default namespace enforces the profile restricted.
func startKubernetes(l *lab) *kubelet {
	l.launch("etcd", "etcd", "--logger=zap", "--log-level=error")
	l.sh(`echo test,admin,admin,system:masters >tokens
		kubectl config set-cluster lab --server=https://$1:6443 --certificate-authority=apiserver.crt
		kubectl config set-credentials admin --token=test
		kubectl config set-context lab --cluster=lab --user=admin && kubectl config use-context lab`, labAddress)
	server := l.launch("apiserver", "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", "--cert-dir=.",
		"--advertise-address="+labAddress, "--token-auth-file=tokens", "--service-cluster-ip-range=10.96.0.0/24",
		"--service-account-issuer=lab", "--service-account-key-file=tickets.crt",
		"--service-account-signing-key-file=tickets.key")
	l.sh(`until curl -fs --cacert apiserver.crt -H 'Authorization: Bearer test' https://$1:6443/readyz; do
			kill -0 $2
			sleep 0.3
		done
		until kubectl label namespace default pod-security.kubernetes.io/{enforce,warn}=restricted; do sleep 0.3; done
		kubectl create serviceaccount default`, labAddress, fmt.Sprint(server.PID()))
	l.launch("kube-controller-manager", "kube-controller-manager", "--kubeconfig=.kube/config", "--leader-elect=false",
		"--secure-port=0", "--controllers=deployment,replicaset,statefulset,job,garbagecollector")
	api := &http.Client{Transport: &http.Transport{TLSClientConfig: l.trusting("apiserver.crt")}}
	return &kubelet{lab: l, api: api, pods: map[string]*runningPod{}, addresses: map[string]string{}}
}

func (k *kubelet) call(method, path, patch string, result any) {
	url := "https://" + labAddress + ":6443/api/v1/namespaces/default/" + path
	r, err := http.NewRequest(method, url, strings.NewReader(patch))
	e2e.Succeeds(k.t, err)
	r.Header = http.Header{"Authorization": {"Bearer test"}, "Content-Type": {"application/merge-patch+json"}}
	answer, err := k.api.Do(r)
	e2e.Succeeds(k.t, err)
	defer func() { _ = answer.Body.Close() }()
	body, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusOK {
		k.t.Fatalf("%s %s: %v: %s", method, path, err, body)
	}
	e2e.Succeeds(k.t, json.Unmarshal(body, result))
}

// data returns the values of one of the "secrets" or "configmaps". Only an optional one may be missing.
func (k *kubelet) data(kind string, r *podReference) map[string]string {
	name := cmp.Or(r.SecretName, r.Name)
	var found struct {
		Items []struct{ Data map[string]string }
	}
	k.call("GET", kind+"?fieldSelector=metadata.name%3D"+name, "", &found)
	if len(found.Items) == 0 {
		if !r.Optional {
			k.t.Fatalf("%s/%s is missing", kind, name)
		}
		return nil
	}

	object := found.Items[0]
	if kind == "secrets" {
		for key, value := range object.Data {
			plain, err := base64.StdEncoding.DecodeString(value)
			e2e.Succeeds(k.t, err)
			object.Data[key] = string(plain)
		}
	}
	return object.Data
}

// sync stops deleted pods, starts new pods, and reports those that have become ready or have succeeded.
func (k *kubelet) sync() {
	var list struct{ Items []podObject }
	k.call("GET", "pods", "", &list)
	wanted := slices.DeleteFunc(list.Items, func(o podObject) bool { return o.Metadata.DeletionTimestamp != "" })
	var stopping sync.WaitGroup
	for uid, p := range k.pods {
		if !slices.ContainsFunc(wanted, func(o podObject) bool { return o.Metadata.UID == uid }) {
			stopping.Go(p.stop)
			delete(k.pods, uid)
		}
	}
	stopping.Wait()

	for _, o := range wanted {
		if k.pods[o.Metadata.UID] == nil {
			k.pods[o.Metadata.UID] = k.start(&o)
		}
		p, isJob := k.pods[o.Metadata.UID], o.Spec.RestartPolicy == "Never"
		fails := func(url string) bool { return k.statusAt(url) != http.StatusOK }
		switch hasEnded := p.hasEnded(); {
		case hasEnded && (!isJob || p.process.Err() != nil):
			k.t.Fatalf("%s has ended: %v", p.name, p.process.Err())
		case p.isReported:
		case hasEnded:
			k.report(p, `"phase": "Succeeded"`)
		case !isJob && !slices.ContainsFunc(p.probes, fails):
			k.report(p, `"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]`)
		}
	}
}

func (k *kubelet) report(p *runningPod, status string) {
	k.call("PATCH", "pods/"+p.name+"/status", fmt.Sprintf(`{"status": {"podIP": %q, %s}}`, p.address, status), new(any))
	p.isReported = true
}

func (k *kubelet) start(o *podObject) *runningPod {
	c, name, security := &o.Spec.Containers[0], o.Metadata.Name, o.Spec.SecurityContext
	k.addresses[name] = cmp.Or(k.addresses[name], fmt.Sprint("10.244.0.", 1+k.count))
	p := &runningPod{address: k.addresses[name], ports: map[string]string{}}
	p.container = k.newContainer(name, c.Image, fmt.Sprint(security.RunAsUser, ":", security.FSGroup), p.address)
	if p.isParterre() && security.RunAsUser == 0 {
		p.user = fmt.Sprint("65532:", security.FSGroup)
	}
	if strings.HasPrefix(p.user, "0:") || security.FSGroup == 0 || !c.SecurityContext.ReadOnlyRootFilesystem {
		k.t.Fatalf("%s must be read-only, not root, and have an fsGroup", name)
	}
	if o.Spec.Subdomain != "" {
		k.resolve(o.Spec.Hostname+"."+o.Spec.Subdomain, p.address)
	}
	for _, m := range c.VolumeMounts {
		v := o.Spec.Volumes[slices.IndexFunc(o.Spec.Volumes, func(v podVolume) bool { return v.Name == m.Name })]
		p.mount(k.volume(v, o), m.MountPath, m.ReadOnly)
	}
	for _, port := range c.Ports {
		p.ports[port.Name] = fmt.Sprint(p.address, ":", port.ContainerPort)
	}
	p.probes = c.probesAt(p.ports)
	fields := map[string]string{"metadata.name": name, "metadata.namespace": "default", "status.podIP": p.address}
	for key, value := range k.variables(c, fields) {
		p.env = append(p.env, key+"="+value)
		for i := range c.Args {
			c.Args[i] = strings.ReplaceAll(c.Args[i], "$("+key+")", value)
		}
	}
	if p.ports["peer"] != "" { // no service routes here, so a node need not wait for one when it stops
		p.env = append(p.env, "PARTERRE_DRAIN_DELAY=0s")
	}
	if c.Stdin {
		p.input = k.dir + "/" + name + ".input"
		k.sh(`mkfifo $1`, p.input)
	}
	p.seal()
	p.start(p.complete(c.Command, c.Args)...)
	return p
}

// probesAt returns the URLs of the probes. A missing probe or port gives a URL that never answers.
func (c *podContainer) probesAt(ports map[string]string) (urls []string) {
	probes := []podProbe{c.ReadinessProbe, c.LivenessProbe}
	if c.StartupProbe != (podProbe{}) {
		probes = append(probes, c.StartupProbe)
	}
	for _, p := range probes {
		urls = append(urls, "http://"+ports[p.HTTPGet.Port]+p.HTTPGet.Path)
	}
	return urls
}

func (k *kubelet) variables(c *podContainer, fields map[string]string) map[string]string {
	all := map[string]string{}
	for _, from := range c.EnvFrom {
		maps.Copy(all, k.data("secrets", &from.SecretRef))
	}
	for _, e := range c.Env {
		switch from := e.ValueFrom; {
		case from.FieldRef != nil:
			e.Value = fields[from.FieldRef.FieldPath]
		case from.ConfigMapKeyRef != nil:
			e.Value = k.data("configmaps", from.ConfigMapKeyRef)[from.ConfigMapKeyRef.Key]
		case from.SecretKeyRef != nil:
			secret := k.data("secrets", from.SecretKeyRef)
			if secret == nil {
				continue
			}
			e.Value = secret[from.SecretKeyRef.Key]
		}
		all[e.Name] = e.Value
		if e.Value == "" {
			k.t.Fatalf("%s has no value", e.Name)
		}
	}
	return all
}

// volume returns the directory of a volume. It belongs to root and the pod's fsGroup.
func (k *kubelet) volume(v podVolume, o *podObject) (dir string) {
	dir = k.dir + "/" + o.Metadata.UID + "-" + v.Name
	var files map[string]string
	var mode int
	switch {
	case v.Secret != nil:
		files, mode = k.data("secrets", v.Secret), v.Secret.DefaultMode
	case v.ConfigMap != nil:
		files, mode = k.data("configmaps", v.ConfigMap), v.ConfigMap.DefaultMode
	case v.PersistentVolumeClaim != nil:
		k.call("GET", "persistentvolumeclaims/"+v.PersistentVolumeClaim.ClaimName, "", new(any))
		dir = k.dir + "/claim-" + v.PersistentVolumeClaim.ClaimName
	}
	k.sh(`install -d -m 2775 -g $2 $1 && mkdir -pm 700 $1/lost+found`, dir, fmt.Sprint(o.Spec.SecurityContext.FSGroup))
	for name, text := range files {
		k.sh(`printf %s "$2" >$1 && chmod $3 $1`, dir+"/"+name, text, fmt.Sprintf("%o", mode))
	}
	return dir
}
