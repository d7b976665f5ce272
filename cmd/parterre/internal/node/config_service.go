package node

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/internal/osuser"
)

// This file lets root check the settings of the installed service with the rights of the service's user. Root itself
// can read and write everything, and so would miss wrong permissions.

// serviceData is the data directory of the service that the packages install.
const serviceData = "/var/lib/parterre"

// AsService calls check with the rights of the service's user, if root checks a settings file of the service.
// Otherwise it calls check with the caller's rights.
func (c *Config) AsService(file string, check func() error) error {
	if !isServiceFile(file) || os.Geteuid() != 0 {
		return check()
	}
	user, err := osuser.Find(server.NodeUser)
	if err != nil {
		return check() // the package is not installed
	}

	// The service's user may not own its data directory yet: systemd hands it over at the service's start. Until then,
	// checkWritable does not check that directory.
	if data, err := os.Stat(serviceData); err != nil {
		c.awaitsServiceData = true
	} else {
		c.awaitsServiceData = osuser.Of(data).ID != user.ID
	}

	err = user.Do(func() error {
		_, readErr := os.ReadFile(file) // root has read the settings, but the service must be able to read them too
		checkErr := check()
		return errors.Join(readErr, checkErr)
	})
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("%w\nThe service runs as the user %[2]s. For a file: chown root:%[2]s FILE && chmod 640 FILE. "+
			"For a directory that it writes: chown %[2]s DIRECTORY", err, server.NodeUser)
	}
	return err
}

// isServiceFile reports whether a file of settings is in the directory of the installed service's.
func isServiceFile(file string) bool {
	path, err := filepath.Abs(file)
	if err != nil {
		return false
	}
	return file != "" && filepath.Dir(path) == filepath.Dir(ServiceConfig)
}

// checkWritable calls checkWritableDir, except within the directory that systemd will give to the service.
func (c *Config) checkWritable(dir string) error {
	if c.awaitsServiceData && strings.HasPrefix(filepath.Clean(dir)+"/", serviceData+"/") {
		return nil
	}
	return checkWritableDir(dir)
}
