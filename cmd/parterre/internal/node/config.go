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
	f.StringVar(&c.Node, "node", c.Node, "this node's name, one of --cluster")
	f.StringVar(&c.Data, "data", c.Data, "this node's data directory")
	f.StringVar(&c.HTTP, "http", c.HTTP, "address of the HTTP API")
	f.StringVar(&c.Peer, "peer", c.Peer, "address of the peer port, where the other nodes reach this one")
	f.StringVar(&c.Admin, "admin", c.Admin, "address that serves metrics and Go's profiler (pprof); empty = none")
}

func (c *Config) registerMembership(f *pflag.FlagSet) {
	f.StringVar(&c.Cluster, "cluster", c.Cluster,
		"founding nodes as name=host:port,… (peer ports); only for a node without data (default: this node alone)")
	f.StringVar(&c.Join, "join", c.Join,
		"members of a running cluster as host:port,… (peer ports) that a node without data joins, "+
			"once 'parterre member add' has named it")
	f.StringVar(&c.Role, "role", c.Role,
		"role of a joining node: voter (learns, then votes once promoted) or gateway (never votes)")
	f.StringVar(&c.KeyFile, "key-file", c.KeyFile,
		"file with an API key of the role gateway, with which a gateway without --node joins by itself; it leaves when it is stopped "+
			"(default: the variable "+cli.KeyVariable+")")
	f.StringVar(&c.Advertise, "advertise", c.Advertise,
		"address at which the others reach a joining node's peer port (default: --peer)")
	f.StringVar(&c.AdvertiseHTTP, "advertise-http", c.AdvertiseHTTP,
		"host:port of this node in clients' lists of nodes; while it leads, the others name it in their answers "+
			"(default: --http, with the peer address's host if it has none)")
	f.IntVar(&c.Partitions, "partitions", c.Partitions,
		"number of Raft groups, fixed when the cluster is founded; 0 = as it was founded, 1 for a new cluster")
}

func (c *Config) registerStorage(f *pflag.FlagSet) {
	f.StringVar(&c.LogStore, "log-store", c.LogStore, "log store of a new data directory: wal (raft-wal) or bolt "+
		"(raft-boltdb); an existing one keeps its own (default wal)")
	f.BoolVar(&c.DirectWrites, "direct-writes", c.DirectWrites,
		"let the kernel write the log past the page cache, which can be faster; for wal on ext4 and xfs")
	RegisterEncryptionKeys(f, &c.EncryptionKeyFile)

	f.Int64Var(&c.SnapshotSendBytes, "snapshot-send-bytes", c.SnapshotSendBytes,
		"bytes per second at which a partition's snapshot is sent to a follower")
	f.Int64Var(&c.SnapshotBytes, "snapshot-bytes", c.SnapshotBytes, "take a snapshot after this many bytes of log")
	f.Int64Var(&c.ChangesBytes, "changes-bytes", c.ChangesBytes,
		"bytes that the change feed keeps in each partition; 0 = record no changes")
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
		"an idle leader sends its followers the commit index this often")
}

func (c *Config) registerArchive(f *pflag.FlagSet) {
	f.StringVar(&c.Archive, "archive", c.Archive,
		"where to back up the log: file:///directory that all nodes share, or "+
			"s3://bucket/prefix?endpoint=host:port&region=name (without TLS, add &insecure=true); empty = no backups; "+
			"none = no backups, and no advice about them")
	f.DurationVar(&c.ArchiveInterval, "archive-interval", c.ArchiveInterval,
		"interval between backups: this much may be lost if all nodes are lost")
	f.IntVar(&c.ArchiveDays, "archive-days", c.ArchiveDays,
		"days for which any moment can be restored; older backups are deleted; 0 = keep all")
	RegisterArchiveKeys(f, &c.ArchiveKeyFile)
}

func (c *Config) registerNodeLimits(f *pflag.FlagSet) {
	f.IntVar(&c.QueueCommands, "queue-commands", c.QueueCommands,
		"commands that may wait to be written to a partition's log; more get status 429")
	f.IntVar(&c.EventCommands, "event-commands", c.EventCommands,
		"commands that may be in flight for one event; more get status 429")
	f.IntVar(&c.ConcurrentRequests, "concurrent-requests", c.ConcurrentRequests,
		"HTTP requests that may be in flight; more get status 429")
	f.IntVar(&c.Connections, "connections", c.Connections,
		"HTTP connections that may be open; idle and stalled ones make room (default: derived from the limit on open files)")
	f.IntVar(&c.Streams, "streams", c.Streams, "streams that may be open; more get status 429")
	f.IntVar(&c.StreamOperations, "stream-operations", c.StreamOperations,
		"operations of one stream that may be in flight before the node stops reading it")
	f.DurationVar(&c.RequestTimeout, "request-timeout", c.RequestTimeout,
		"time after which an undecided request gets status 503 or 504")
}

func (c *Config) registerAPI(f *pflag.FlagSet) {
	f.BoolVar(&c.FastFail, "fast-fail", c.FastFail,
		"let the leader refuse requests for sold seats at once, without writing them to the Raft log")
	f.BoolVar(&c.FastHTTP, "fast-http", c.FastHTTP,
		"serve ordinary HTTP/1.1 requests, also with TLS, without Go's net/http, which is slower; net/http still "+
			"serves HTTP/2 and all other requests")

	f.StringVar(&c.PublicURLs, "public-urls", c.PublicURLs,
		"where browsers reach the nodes, as https://host[/path],…: waiting room and desk fail over between them "+
			"(default: the page's own address)")
	f.StringVar(&c.TrustedProxies, "trusted-proxies", c.TrustedProxies,
		"proxies whose X-Forwarded-For names the client, as address or network,…; empty = none")
	f.StringVar(&c.Auth, "auth", c.Auth, "what to do with requests that no key allows: off (allow them), "+
		"warn (allow and log them) or on (refuse them); empty = the cluster's mode, set by 'parterre access'")
}

func (c *Config) registerRecording(f *pflag.FlagSet) {
	f.StringVar(&c.Record, "record", c.Record,
		"directory for traces of shoppers' requests, for parterre-bench replay; empty = none")
	f.Int64Var(&c.RecordFileBytes, "record-file-bytes", c.RecordFileBytes, "size at which a new trace file starts")
	f.DurationVar(&c.RecordFileAge, "record-file-age", c.RecordFileAge, "age at which a new trace file starts")
}

func (c *Config) registerTLS(f *pflag.FlagSet) {
	f.StringVar(&c.Authority, "authority", c.Authority,
		"file with the cluster's own CA certificate and its private key (PEM); the node then issues and renews "+
			"its certificates for peer port and API itself")
	f.BoolVar(&c.HTTPPlain, "http-plain", c.HTTPPlain, "serve the HTTP API without TLS, although --authority is set")
	f.StringVar(&c.HTTPNames, "http-names", c.HTTPNames,
		"further DNS names or IP addresses,… for the API's certificate of --authority, such as a balancer's name")
	f.StringVar(&c.HTTPCert, "http-cert", c.HTTPCert,
		"certificate of the HTTP API with its chain (PEM); empty = no TLS, or a certificate of --authority")
	f.StringVar(&c.HTTPKey, "http-key", c.HTTPKey, "private key of --http-cert (PEM)")
	f.StringVar(&c.AdminCert, "admin-cert", c.AdminCert,
		"certificate of the admin address with its chain (PEM); empty = no TLS")
	f.StringVar(&c.AdminKey, "admin-key", c.AdminKey, "private key of --admin-cert (PEM)")
	f.StringVar(&c.AdminHosts, "admin-hosts", c.AdminHosts,
		"host names,… accepted at the admin address, besides localhost, this machine's name and addresses")
	f.StringVar(&c.PeerCert, "peer-cert", c.PeerCert, "certificate for mutual TLS between nodes (PEM)")
	f.StringVar(&c.PeerKey, "peer-key", c.PeerKey, "private key of --peer-cert (PEM)")
	f.StringVar(&c.PeerCA, "peer-ca", c.PeerCA, "certificate authority that signs the nodes' certificates (PEM)")
	f.StringVar(&c.PeerNames, "peer-names", c.PeerNames,
		"what happens to a node whose certificate does not carry its name: off (nothing), warn (it is logged), "+
			"on (it is refused); always on with --authority")
}

// registerProcess adds the flags for the logs, and for the way in which the process ends.
func (c *Config) registerProcess(f *pflag.FlagSet) {
	f.DurationVar(&c.DrainTimeout, "drain-timeout", c.DrainTimeout,
		"time after --drain-delay to hand over leaderships and finish requests")
	f.DurationVar(&c.DrainDelay, "drain-delay", c.DrainDelay,
		"time after SIGTERM in which /readyz fails but requests are still served, so that load balancers "+
			"stop sending; the default covers three failed checks 2 s apart (HAProxy), "+
			"and the 5 s that Kubernetes may take")

	f.StringVar(&c.LogLevel, "log-level", c.LogLevel, "debug, info, warn or error")
	f.StringVar(&c.AccessLog, "access-log", c.AccessLog,
		"file that gets a JSON line for each HTTP request, reopened at SIGHUP; - = standard output "+
			"(default: no access log)")
	f.StringVar(&c.LogFormat, "log-format", c.LogFormat, "json, text, or auto (text on a terminal)")
	f.BoolVar(&c.Sysexits, "sysexits", c.Sysexits,
		"for service managers: exit with 78 for invalid settings and 75 for temporary file errors, instead of 2")
}

// registerClientLimits adds the flags for per-client limits. Their help texts explain the defaults.
func (c *Config) registerClientLimits(f *pflag.FlagSet) {
	f.StringVar(&c.RateNew, "rate-new", c.RateNew,
		"rate limit for one IP address without an API key or token, on holds and sales, such as 20/s,40 (rate "+
			"and burst); empty = no limit")
	f.StringVar(&c.RateExisting, "rate-existing", c.RateExisting,
		"rate limit for one IP address without an API key or token, on all requests except holds, sales and "+
			"waiting rooms; empty = no limit")
	f.StringVar(&c.RatePerKey, "rate-per-key", c.RatePerKey,
		"rate limit for requests and operations with one API key; a key serves a whole shop, so the default "+
			"exceeds what three nodes on two cores handle")
	f.StringVar(&c.RatePerBuyer, "rate-per-buyer", c.RatePerBuyer,
		"rate limit for one buyer's requests with buyer tokens; a person who picks seats in three tabs stays "+
			"below the default")
	f.StringVar(&c.RatePerAddress, "rate-per-address", c.RatePerAddress,
		"rate limit for requests with buyer tokens from one IP address; the default lets 200 people behind it "+
			"open the seat map in the same second")

	f.IntVar(&c.UnpaidPerBuyer, "unpaid-per-buyer", c.UnpaidPerBuyer,
		"unpaid places that one buyer may hold at an event with buyer tokens; the default is two holds of 8; 0 = no limit")
	f.IntVar(&c.UnpaidPerAddress, "unpaid-per-address", c.UnpaidPerAddress,
		"unpaid places that all buyers at one IP address may hold at an event with buyer tokens; the default is "+
			"200 people with 5 places each; 0 = no limit")

	f.Int64Var(&c.BodiesPerClient, "bodies-per-client", c.BodiesPerClient,
		"bytes of large request bodies that one API key or IP address may have in flight; the default is half "+
			"of the node's limit")
	f.IntVar(&c.ConnsPerAddress, "connections-per-address", c.ConnsPerAddress,
		"HTTP connections that one address may have open (default: seven eighths of --connections, since it may be a balancer's)")
}
