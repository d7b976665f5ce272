package node

import (
	"time"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cluster/peerport"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/raftlog"
	"github.com/parterre/parterre/raftlog/archive"
	"github.com/parterre/parterre/raftlog/journal"
)

// This file lists the settings of `parterre serve`. Each has a field, a default and a flag.

// Config holds the settings of `parterre serve`. In order of precedence they come from flags, the environment
// (PARTERRE_ and the flag's name in capitals with underscores), the file, and defaults. YAML keys are the flags' names.
type Config struct {
	Node              string `yaml:"node"`
	Data              string `yaml:"data"`
	HTTP              string `yaml:"http"`
	Peer              string `yaml:"peer"`
	Admin             string `yaml:"admin"`
	Cluster           string `yaml:"cluster"`
	Join              string `yaml:"join"`
	Role              string `yaml:"role"`
	KeyFile           string `yaml:"key-file"`
	Advertise         string `yaml:"advertise"`
	AdvertiseHTTP     string `yaml:"advertise-http"`
	Partitions        int    `yaml:"partitions"`
	LogStore          string `yaml:"log-store"`
	DirectWrites      bool   `yaml:"direct-writes"`
	EncryptionKeyFile string `yaml:"encryption-key-file"`

	RaftHeartbeat     time.Duration `yaml:"raft-heartbeat"`
	RaftElection      time.Duration `yaml:"raft-election"`
	RaftLease         time.Duration `yaml:"raft-lease"`
	RaftCommit        time.Duration `yaml:"raft-commit"`
	SnapshotBytes     int64         `yaml:"snapshot-bytes"`
	SnapshotSendBytes int64         `yaml:"snapshot-send-bytes"`
	ChangesBytes      int64         `yaml:"changes-bytes"`
	ChangesAge        time.Duration `yaml:"changes-age"`

	Archive         string        `yaml:"archive"`
	ArchiveInterval time.Duration `yaml:"archive-interval"`
	ArchiveDays     int           `yaml:"archive-days"`
	ArchiveKeyFile  string        `yaml:"archive-key-file"`

	QueueCommands      int           `yaml:"queue-commands"`
	EventCommands      int           `yaml:"event-commands"`
	ConcurrentRequests int           `yaml:"concurrent-requests"`
	Streams            int           `yaml:"streams"`
	StreamOperations   int           `yaml:"stream-operations"`
	Connections        int           `yaml:"connections"`
	RequestTimeout     time.Duration `yaml:"request-timeout"`
	FastFail           bool          `yaml:"fast-fail"`
	FastHTTP           bool          `yaml:"fast-http"`
	Sysexits           bool          `yaml:"sysexits"`
	PublicURLs         string        `yaml:"public-urls"`
	RateNew            string        `yaml:"rate-new"`
	RateExisting       string        `yaml:"rate-existing"`
	RatePerKey         string        `yaml:"rate-per-key"`
	RatePerBuyer       string        `yaml:"rate-per-buyer"`
	RatePerAddress     string        `yaml:"rate-per-address"`
	UnpaidPerBuyer     int           `yaml:"unpaid-per-buyer"`
	UnpaidPerAddress   int           `yaml:"unpaid-per-address"`
	BodiesPerClient    int64         `yaml:"bodies-per-client"`
	ConnsPerAddress    int           `yaml:"connections-per-address"`
	TrustedProxies     string        `yaml:"trusted-proxies"`

	Record          string        `yaml:"record"`
	RecordFileBytes int64         `yaml:"record-file-bytes"`
	RecordFileAge   time.Duration `yaml:"record-file-age"`

	Authority  string `yaml:"authority"`
	HTTPPlain  bool   `yaml:"http-plain"`
	HTTPNames  string `yaml:"http-names"`
	HTTPCert   string `yaml:"http-cert"`
	HTTPKey    string `yaml:"http-key"`
	AdminCert  string `yaml:"admin-cert"`
	AdminKey   string `yaml:"admin-key"`
	AdminHosts string `yaml:"admin-hosts"`
	PeerCert   string `yaml:"peer-cert"`
	PeerKey    string `yaml:"peer-key"`
	PeerCA     string `yaml:"peer-ca"`
	PeerNames  string `yaml:"peer-names"`

	Auth      string       `yaml:"auth"`
	AccessLog string       `yaml:"access-log"`
	SignIn    signInConfig `yaml:",inline"`

	DrainTimeout time.Duration `yaml:"drain-timeout"`
	DrainDelay   time.Duration `yaml:"drain-delay"`
	LogLevel     string        `yaml:"log-level"`
	LogFormat    string        `yaml:"log-format"`

	settingsFile string // the file of --config; "" = there is none
	joinsItself  bool   // it is a gateway without --node, which joins the cluster by itself under gatewayName
	// awaitsServiceData means that the directory serviceData is missing, or does not belong to the service's user yet.
	// That is no fault, since systemd hands it over when the service starts.
	awaitsServiceData bool

	// FaultDisk and FaultClock are hidden: files that make this node's disk and clock bad (see package bench/chaos).
	FaultDisk  string `yaml:"-"`
	FaultClock string `yaml:"-"`
}

// DefaultConfig returns the settings that apply where no flag, variable or file sets them.
func DefaultConfig() Config {
	return Config{
		HTTP:  "127.0.0.1:8080",
		Peer:  "127.0.0.1:7080",
		Admin: "127.0.0.1:9080",
		Data:  "data",
		Role:  "voter",

		RaftHeartbeat:     raftlog.DefaultHeartbeat,
		RaftElection:      raftlog.DefaultElection,
		RaftLease:         raftlog.DefaultLeaderLease,
		RaftCommit:        raftlog.DefaultCommit,
		SnapshotBytes:     64 << 20,
		SnapshotSendBytes: raftlog.DefaultSnapshotSendBytes,
		ChangesBytes:      journal.DefaultKeepBytes,
		ChangesAge:        journal.DefaultKeep,

		ArchiveInterval: archive.DefaultInterval,
		ArchiveDays:     30,

		QueueCommands:      16_384,
		EventCommands:      8_192,
		ConcurrentRequests: 8_192,
		RequestTimeout:     10 * time.Second,
		Streams:            256,
		StreamOperations:   8_192,

		RatePerKey:       "300000/s,300000",
		RatePerBuyer:     "10/s,60",
		RatePerAddress:   "1000/s,4000",
		UnpaidPerBuyer:   16,
		UnpaidPerAddress: 1_000,
		BodiesPerClient:  64 << 20,

		PeerNames: string(peerport.NamesWarn), // nodes of earlier versions may share one certificate
		SignIn:    signInConfig{RolesClaim: "roles"},

		FastFail:     true,
		FastHTTP:     true,
		DirectWrites: true,

		RecordFileBytes: 256 << 20,
		RecordFileAge:   time.Hour,

		DrainTimeout: 15 * time.Second,
		DrainDelay:   7 * time.Second,
		LogLevel:     "info",
		LogFormat:    "auto",
	}
}

// register makes a flag of every setting.
func (c *Config) register(f *pflag.FlagSet) {
	c.registerNode(f)
	c.registerMembership(f)
	c.registerStorage(f)
	c.registerRaftTimes(f)
	c.registerArchive(f)
	c.registerNodeLimits(f)
	c.registerClientLimits(f)
	c.registerAPI(f)
	c.registerRecording(f)
	c.registerTLS(f)
	c.SignIn.register(f)
	c.registerProcess(f)
	c.registerFaults(f)
}

func (c *Config) registerNode(f *pflag.FlagSet) {
	f.StringVar(&c.Node, "node", c.Node, "name of this node. If --cluster is set, that list must include the name.")
	f.StringVar(&c.Data, "data", c.Data, "this node's data directory")
	f.StringVar(&c.HTTP, "http", c.HTTP, "address of the HTTP API")
	f.StringVar(&c.Peer, "peer", c.Peer, "address of the peer port, where the other nodes reach this one")
	f.StringVar(&c.Admin, "admin", c.Admin,
		"admin address, which serves metrics and Go's profiler (pprof). If empty, the node has no admin address.")
}

func (c *Config) registerMembership(f *pflag.FlagSet) {
	f.StringVar(&c.Cluster, "cluster", c.Cluster,
		"founding nodes of the cluster, as a list of name=host:port with their peer ports. Only a node without data "+
			"needs the list. (default: this node alone)")
	f.StringVar(&c.Join, "join", c.Join,
		"members of a running cluster, as a list of host:port with their peer ports. A node without data joins that "+
			"cluster after you add the node with 'parterre member add'.")
	f.StringVar(&c.Role, "role", c.Role,
		"role of a joining node: voter (copies the data first, and votes after its promotion) or gateway (never votes)")
	f.StringVar(&c.KeyFile, "key-file", c.KeyFile,
		"file with an API key that has the role gateway. A gateway without --node uses the key to join the cluster by "+
			"itself, and leaves the cluster when it is stopped. (default: the variable "+cli.KeyVariable+")")
	f.StringVar(&c.Advertise, "advertise", c.Advertise,
		"address at which the other nodes reach the peer port of a joining node (default: --peer)")
	f.StringVar(&c.AdvertiseHTTP, "advertise-http", c.AdvertiseHTTP,
		"host:port of this node, as clients have it in their lists of nodes. While this node is a leader, the other "+
			"nodes name this address in their answers. (default: --http; if --http names no host, the host of the "+
			"peer address is used)")
	f.IntVar(&c.Partitions, "partitions", c.Partitions,
		"number of partitions (Raft groups), which is fixed when the cluster is founded. If 0, an existing cluster "+
			"keeps its number, and a new cluster gets 1 partition.")
}

func (c *Config) registerStorage(f *pflag.FlagSet) {
	f.StringVar(&c.LogStore, "log-store", c.LogStore,
		"how a new data directory stores the Raft log: wal (raft-wal) or bolt (raft-boltdb). An existing directory "+
			"keeps its store. (default: wal)")
	f.BoolVar(&c.DirectWrites, "direct-writes", c.DirectWrites,
		"write the Raft log with direct I/O, which bypasses the page cache and can be faster. This applies only to "+
			"the log store wal on ext4 and xfs.")
	RegisterEncryptionKeys(f, &c.EncryptionKeyFile)

	f.Int64Var(&c.SnapshotSendBytes, "snapshot-send-bytes", c.SnapshotSendBytes,
		"bytes per second at which a partition's snapshot is sent to a follower")
	f.Int64Var(&c.SnapshotBytes, "snapshot-bytes", c.SnapshotBytes,
		"bytes that a partition writes to its log before it takes the next snapshot")
	f.Int64Var(&c.ChangesBytes, "changes-bytes", c.ChangesBytes,
		"bytes that the change feed keeps in each partition. If 0, the node records no changes.")
	f.DurationVar(&c.ChangesAge, "changes-age", c.ChangesAge, "how long the change feed keeps a change")
}

func (c *Config) registerRaftTimes(f *pflag.FlagSet) {
	f.DurationVar(&c.RaftHeartbeat, "raft-heartbeat", c.RaftHeartbeat,
		"a follower starts an election after this long without a message")
	f.DurationVar(&c.RaftElection, "raft-election", c.RaftElection,
		"a candidate starts a new election after this long without a result")
	f.DurationVar(&c.RaftLease, "raft-lease", c.RaftLease,
		"a leader steps down after this long without answers from a majority")
	f.DurationVar(&c.RaftCommit, "raft-commit", c.RaftCommit,
		"interval at which an idle leader sends the commit index to its followers")
}

func (c *Config) registerArchive(f *pflag.FlagSet) {
	f.StringVar(&c.Archive, "archive", c.Archive,
		"where to back up the Raft log: file:///directory (all nodes must share the directory) or "+
			"s3://bucket/prefix?endpoint=host:port&region=name (add &insecure=true for S3 without TLS). If empty, the "+
			"node makes no backups, and advises you to set an address. The value none turns off both the backups and "+
			"that advice.")
	f.DurationVar(&c.ArchiveInterval, "archive-interval", c.ArchiveInterval,
		"interval between backups. If all nodes are lost, the writes of the last interval may be lost.")
	f.IntVar(&c.ArchiveDays, "archive-days", c.ArchiveDays,
		"how many days back you can restore the cluster to any moment. Older backups are deleted. If 0, all backups "+
			"are kept.")
	RegisterArchiveKeys(f, &c.ArchiveKeyFile)
}

func (c *Config) registerNodeLimits(f *pflag.FlagSet) {
	f.IntVar(&c.QueueCommands, "queue-commands", c.QueueCommands,
		"maximum number of commands (writes) that wait to be written to a partition's log. Further commands get "+
			"status 429.")
	f.IntVar(&c.EventCommands, "event-commands", c.EventCommands,
		"maximum number of commands (writes) in progress for one event. Further commands get status 429.")
	f.IntVar(&c.ConcurrentRequests, "concurrent-requests", c.ConcurrentRequests,
		"maximum number of HTTP requests in progress. Further requests get status 429.")
	f.IntVar(&c.Connections, "connections", c.Connections,
		"maximum number of open HTTP connections. At the limit, the node closes idle or stalled connections to accept "+
			"new connections. If 0, the node derives the number from its limit on open files.")
	f.IntVar(&c.Streams, "streams", c.Streams,
		"maximum number of open streams of operations. Further streams get status 429.")
	f.IntVar(&c.StreamOperations, "stream-operations", c.StreamOperations,
		"maximum number of operations in progress on one stream. At the limit, the node pauses reading that stream.")
	f.DurationVar(&c.RequestTimeout, "request-timeout", c.RequestTimeout,
		"time after which a request that has no result yet gets status 503 or 504")
}

func (c *Config) registerAPI(f *pflag.FlagSet) {
	f.BoolVar(&c.FastFail, "fast-fail", c.FastFail,
		"let the leader refuse requests for sold seats at once, without writing them to the Raft log")
	f.BoolVar(&c.FastHTTP, "fast-http", c.FastHTTP,
		"serve ordinary HTTP/1.1 requests, with or without TLS, with Parterre's own server, which is faster than Go's "+
			"net/http. HTTP/2 and all other requests still go to net/http.")

	f.StringVar(&c.PublicURLs, "public-urls", c.PublicURLs,
		"addresses at which browsers reach the nodes, as a list of https://host[/path]. If one address fails, the "+
			"pages of the waiting room and the on-sale desk switch to another address. (default: the page's own "+
			"address)")
	f.StringVar(&c.TrustedProxies, "trusted-proxies", c.TrustedProxies,
		"list of IP addresses or networks of proxies. The node trusts these proxies to name the client in "+
			"X-Forwarded-For. If empty, the node trusts no proxy.")
	f.StringVar(&c.Auth, "auth", c.Auth,
		"what to do with requests that no API key allows: off (allow them), warn (allow and log them) or on (refuse "+
			"them). If empty, the node uses the cluster's mode, which 'parterre access' sets.")
}

func (c *Config) registerRecording(f *pflag.FlagSet) {
	f.StringVar(&c.Record, "record", c.Record,
		"directory in which the node records shoppers' requests as trace files, for 'parterre-bench replay'. If "+
			"empty, the node records no traces.")
	f.Int64Var(&c.RecordFileBytes, "record-file-bytes", c.RecordFileBytes, "size at which a new trace file starts")
	f.DurationVar(&c.RecordFileAge, "record-file-age", c.RecordFileAge, "age at which a new trace file starts")
}

func (c *Config) registerTLS(f *pflag.FlagSet) {
	f.StringVar(&c.Authority, "authority", c.Authority,
		"file with the cluster's own CA certificate and its private key (PEM). With this file, the node issues and "+
			"renews its own certificates for the peer port and the HTTP API.")
	f.BoolVar(&c.HTTPPlain, "http-plain", c.HTTPPlain, "serve the HTTP API without TLS, although --authority is set")
	f.StringVar(&c.HTTPNames, "http-names", c.HTTPNames,
		"list of additional DNS names or IP addresses, such as a load balancer's name, for the API certificate that "+
			"the node issues with --authority")
	f.StringVar(&c.HTTPCert, "http-cert", c.HTTPCert,
		"certificate of the HTTP API with its chain (PEM). If empty, the API has no TLS, unless the node issues its "+
			"own certificate with --authority.")
	f.StringVar(&c.HTTPKey, "http-key", c.HTTPKey, "private key of --http-cert (PEM)")
	f.StringVar(&c.AdminCert, "admin-cert", c.AdminCert,
		"certificate of the admin address with its chain (PEM). If empty, the admin address has no TLS.")
	f.StringVar(&c.AdminKey, "admin-key", c.AdminKey, "private key of --admin-cert (PEM)")
	f.StringVar(&c.AdminHosts, "admin-hosts", c.AdminHosts,
		"list of additional host names that the admin address accepts in the Host header. IP addresses, localhost and "+
			"this machine's name are always accepted.")
	f.StringVar(&c.PeerCert, "peer-cert", c.PeerCert, "certificate for mutual TLS between nodes (PEM)")
	f.StringVar(&c.PeerKey, "peer-key", c.PeerKey, "private key of --peer-cert (PEM)")
	f.StringVar(&c.PeerCA, "peer-ca", c.PeerCA, "certificate authority that signs the nodes' certificates (PEM)")
	f.StringVar(&c.PeerNames, "peer-names", c.PeerNames,
		"what to do with a node whose certificate lacks that node's name: off (accept the node), warn (accept and log "+
			"it) or on (refuse it). With --authority, the value is always on.")
}

// registerProcess adds the flags for the logs, and for the way in which the process ends.
func (c *Config) registerProcess(f *pflag.FlagSet) {
	f.DurationVar(&c.DrainTimeout, "drain-timeout", c.DrainTimeout,
		"time that a stopping node has, after --drain-delay, to hand over its leader roles and finish its requests")
	f.DurationVar(&c.DrainDelay, "drain-delay", c.DrainDelay,
		"time after SIGTERM during which /readyz fails but the node still serves requests, so that load balancers can "+
			"stop sending requests. The default covers three failed checks 2 s apart (HAProxy), and the 5 s that "+
			"Kubernetes may take.")

	f.StringVar(&c.LogLevel, "log-level", c.LogLevel, "debug, info, warn or error")
	f.StringVar(&c.AccessLog, "access-log", c.AccessLog,
		"file that gets a JSON line for each HTTP request, or - for standard output. SIGHUP reopens the file. "+
			"(default: no access log)")
	f.StringVar(&c.LogFormat, "log-format", c.LogFormat, "json, text or auto (text on a terminal, otherwise json)")
	f.BoolVar(&c.Sysexits, "sysexits", c.Sysexits,
		"for service managers: use exit code 78 for invalid settings and 75 for temporary file errors, instead of "+
			"exit code 2")
}

// registerClientLimits adds the flags for per-client limits. Their help texts explain the defaults.
func (c *Config) registerClientLimits(f *pflag.FlagSet) {
	f.StringVar(&c.RateNew, "rate-new", c.RateNew,
		"rate limit for new holds and sales that one IP address requests without an API key or token, such as 20/s,40 "+
			"(rate and burst). If empty, there is no limit.")
	f.StringVar(&c.RateExisting, "rate-existing", c.RateExisting,
		"rate limit for the requests that one IP address sends without an API key or token, except new holds, sales "+
			"and requests to waiting rooms. If empty, there is no limit.")
	f.StringVar(&c.RatePerKey, "rate-per-key", c.RatePerKey,
		"rate limit for the requests and operations of one API key. One key serves a whole shop, so the default is "+
			"higher than the rate that three nodes on two cores can handle.")
	f.StringVar(&c.RatePerBuyer, "rate-per-buyer", c.RatePerBuyer,
		"rate limit for the requests that one buyer sends with buyer tokens. A person who picks seats in three "+
			"browser tabs stays below the default.")
	f.StringVar(&c.RatePerAddress, "rate-per-address", c.RatePerAddress,
		"rate limit for the requests that one IP address sends with buyer tokens. The default lets 200 people who "+
			"share an address open the seat map in the same second.")

	f.IntVar(&c.UnpaidPerBuyer, "unpaid-per-buyer", c.UnpaidPerBuyer,
		"maximum number of unpaid places that one buyer may hold with buyer tokens at one event. The default allows "+
			"two holds of 8 places. If 0, there is no limit.")
	f.IntVar(&c.UnpaidPerAddress, "unpaid-per-address", c.UnpaidPerAddress,
		"maximum number of unpaid places that all buyers at one IP address may hold with buyer tokens at one event. "+
			"The default allows 5 places each for 200 people. If 0, there is no limit.")

	f.Int64Var(&c.BodiesPerClient, "bodies-per-client", c.BodiesPerClient,
		"maximum bytes of large request bodies that the node is still receiving from one API key or IP address. The "+
			"default is half of the node's limit for all clients.")
	f.IntVar(&c.ConnsPerAddress, "connections-per-address", c.ConnsPerAddress,
		"maximum number of open HTTP connections from one IP address. If 0, the limit is seven eighths of "+
			"--connections, since the address may belong to a load balancer.")
}
