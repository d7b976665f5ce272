package node

import (
	"os"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/raftlog/disk"
)

// RegisterEncryptionKeys adds the flag --encryption-key-file.
func RegisterEncryptionKeys(f *pflag.FlagSet, file *string) {
	f.StringVar(file, EncryptionKeySetting, os.Getenv(EnvName(EncryptionKeySetting)),
		"file with the keys that encrypt data directories and archives: one private key (identity) of the tool age on "+
			"each line. The first key encrypts new data, and the other keys decrypt older data. (default: no "+
			"encryption)")
}

// RegisterArchiveKeys adds the flag --archive-key-file.
func RegisterArchiveKeys(f *pflag.FlagSet, file *string) {
	f.StringVar(file, ArchiveKeySetting, os.Getenv(EnvName(ArchiveKeySetting)),
		"file with keys that encrypt only the archive, in the same format as --encryption-key-file. 'parterre setup' "+
			"creates such a file.")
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
