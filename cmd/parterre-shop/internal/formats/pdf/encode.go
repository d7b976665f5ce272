package pdf

import (
	"bytes"
	"iter"
	"math"
	"slices"
	"strconv"
	"sync"

	"github.com/klauspost/compress/zlib"
)

// packers are used again, since a new one has a megabyte of tables. The garbage collector frees the idle ones.
var packers = sync.Pool{New: func() any {
	const level = 2                              // higher levels take much longer, and save few bytes
	packer, _ := zlib.NewWriterLevel(nil, level) // the level exists
	return packer
}}

// Pack compresses content with zlib, which PDF and PNG files use.
func Pack(content []byte) []byte { return PackPieces(slices.Values([][]byte{content})) }

// PackPieces works like Pack, for content that is made piece by piece.
func PackPieces(pieces iter.Seq[[]byte]) []byte {
	packer := packers.Get().(*zlib.Writer)
	defer packers.Put(packer)
	var packed bytes.Buffer
	packer.Reset(&packed)
	for piece := range pieces {
		_, _ = packer.Write(piece) // a buffer takes everything
	}
	_ = packer.Close()
	packer.Reset(nil) // the pool must not keep the result
	return packed.Bytes()
}

// appendLengths appends lengths with two decimals, and a space after each. Package fmt is slow at that.
func appendLengths(b []byte, lengths ...float64) []byte {
	for _, length := range lengths {
		if length < 0 {
			b = append(b, '-')
		}
		n := int64(math.Round(math.Abs(length) * 100))
		b = append(strconv.AppendInt(b, n/100, 10), '.', byte('0'+n/10%10), byte('0'+n%10), ' ')
	}
	return b
}

// appendNumbers appends whole numbers, and a space after each.
func appendNumbers(b []byte, numbers ...int) []byte {
	for _, n := range numbers {
		switch { // a code has thousands of small numbers
		case n < 0 || n >= 100:
			b = append(strconv.AppendInt(b, int64(n), 10), ' ')
		case n >= 10:
			b = append(b, byte('0'+n/10), byte('0'+n%10), ' ')
		default:
			b = append(b, byte('0'+n), ' ')
		}
	}
	return b
}
