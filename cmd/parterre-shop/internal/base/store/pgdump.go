package store

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// dumpPostgres fills a file with pg_dump, and lets pg_restore read all of it.
func dumpPostgres(ctx context.Context, db *sql.DB, database string, file *os.File) error {
	if err := runDump(ctx, db, database, file); err != nil {
		return err
	}
	return runTool(exec.CommandContext(ctx, "pg_restore", "--file=-", file.Name()))
}

// ProbeDump takes the steps of a backup of PostgreSQL, without the rows and without a file.
func ProbeDump(ctx context.Context, from Source) error {
	db, err := from.open(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }()
	var tables bytes.Buffer
	if err := runDump(ctx, db, from.URL(), &tables, "--schema-only"); err != nil {
		return err
	}
	read := exec.CommandContext(ctx, "pg_restore", "--file=-")
	read.Stdin = &tables
	return runTool(read)
}

// runDump runs pg_dump with further flags. db must come from [Source.open], which refuses a pooler.
func runDump(ctx context.Context, db *sql.DB, database string, out io.Writer, flags ...string) error {
	variables, err := libpqVariables(database)
	if err != nil {
		return err
	}
	var schema string
	err = db.QueryRowContext(ctx, `select relnamespace::regnamespace::text from pg_class
		where oid = to_regclass('shop')`).Scan(&schema)
	if err != nil {
		return err
	}
	dump := exec.CommandContext(ctx, "pg_dump", "--format=custom", "--no-password")
	if schema != "public" { // the other schemas may belong to other users
		dump.Args = append(dump.Args, "--schema="+schema)
	}
	// A service file, which may name the pooler, wins over variables, but not over arguments.
	for _, variable := range variables {
		switch name, value, _ := strings.Cut(variable, "="); name {
		case "PGHOST":
			dump.Args = append(dump.Args, "--host="+value)
		case "PGPORT":
			dump.Args = append(dump.Args, "--port="+value)
		}
	}
	dump.Args = append(dump.Args, flags...)
	dump.Env = append(os.Environ(), variables...)
	dump.Stdout = out
	return runTool(dump)
}

// ErrNoTool says that pg_dump or pg_restore is not installed. It follows the program's name.
var ErrNoTool = errors.New("is missing: install PostgreSQL's client programs, as new as the server")

func runTool(tool *exec.Cmd) error {
	var said strings.Builder
	tool.Stderr = &said
	err := tool.Run()
	if errors.Is(err, exec.ErrNotFound) {
		return fmt.Errorf("%s %w", tool.Args[0], ErrNoTool)
	} else if err != nil {
		return fmt.Errorf("%s: %w: %s", tool.Args[0], err, strings.TrimSpace(said.String()))
	}
	return nil
}

// libpqOptions are the options that pg_dump gets as they are. libpq refuses those of the shop's driver.
var libpqOptions = map[string]string{
	"sslmode": "PGSSLMODE", "sslrootcert": "PGSSLROOTCERT", "sslcert": "PGSSLCERT", "sslkey": "PGSSLKEY",
	"sslsni": "PGSSLSNI", "sslnegotiation": "PGSSLNEGOTIATION", "channel_binding": "PGCHANNELBINDING",
	"require_auth": "PGREQUIREAUTH", "target_session_attrs": "PGTARGETSESSIONATTRS", "options": "PGOPTIONS",
	"connect_timeout": "PGCONNECT_TIMEOUT", "service": "PGSERVICE", "servicefile": "PGSERVICEFILE",
}

// libpqVariables returns the environment that leads to a database. Other users could read a command line.
func libpqVariables(database string) ([]string, error) {
	c, err := pgconn.ParseConfig(database)
	if err != nil {
		return nil, err
	}
	hosts, ports := []string{c.Host}, []string{strconv.Itoa(int(c.Port))}
	for _, other := range c.Fallbacks { // a server comes twice if it is tried with TLS and without
		if port := strconv.Itoa(int(other.Port)); other.Host != hosts[len(hosts)-1] || port != ports[len(ports)-1] {
			hosts, ports = append(hosts, other.Host), append(ports, port)
		}
	}
	variables := []string{
		"PGHOST=" + strings.Join(hosts, ","), "PGPORT=" + strings.Join(ports, ","),
		"PGUSER=" + c.User, "PGPASSWORD=" + c.Password, "PGDATABASE=" + c.Database,
	}
	for option, values := range optionsOf(database) {
		if name := libpqOptions[option]; name != "" {
			variables = append(variables, name+"="+values[0])
		}
	}
	return variables, nil
}

var (
	keywordAndValue = regexp.MustCompile(`(\w+)\s*=\s*(?:'((?:\\.|[^'\\])*)'|((?:\\.|\S)*))`)
	unescape        = strings.NewReplacer(`\\`, `\`, `\'`, `'`)
)

// optionsOf returns the options of a valid URL, or of a list such as "host=db sslmode=require".
func optionsOf(database string) url.Values {
	options := url.Values{}
	if !strings.HasPrefix(database, "host=") {
		_, query, _ := strings.Cut(database, "?")
		options, _ = url.ParseQuery(query) // the driver skips a malformed option, too
		return options
	}
	for _, found := range keywordAndValue.FindAllStringSubmatch(database, -1) {
		options.Set(found[1], unescape.Replace(found[2]+found[3]))
	}
	return options
}
