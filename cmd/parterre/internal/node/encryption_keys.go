package node

import (
	"os"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/raftlog/disk"
)

// RegisterEncryptionKeys adds the flag --encryption-key-file.
func RegisterEncryptionKeys(f *pflag.FlagSet, file *string) {
	f.StringVar(file, EncryptionKeySetting, os.Getenv(EnvName(EncryptionKeySetting)),
		"file of age identities, one per line, that encrypt data directories and archives: the first encrypts new data, "+
			"the others decrypt older data (default: no encryption)")
}

// RegisterArchiveKeys adds the flag --archive-key-file.
func RegisterArchiveKeys(f *pflag.FlagSet, file *string) {
	f.StringVar(file, ArchiveKeySetting, os.Getenv(EnvName(ArchiveKeySetting)),
		"file like that of --encryption-key-file, whose keys encrypt only the archive; 'parterre setup' makes one")
}

// LoadEncryptionKeys reads the file of --encryption-key-file. It returns nil if file is "".
func LoadEncryptionKeys(file string) (*disk.Keys, error) { return loadKeys(EncryptionKeySetting, file) }

// loadKeys reads the key file that a flag names. It returns nil if file is "".
func loadKeys(flag, file string) (*disk.Keys, error) {
	if file == "" {
		return nil, nil
	}
	keys, err := disk.LoadKeys(file)
	if err != nil {
		return nil, FlagError(flag, "%w", err)
	}
	return keys, nil
}
