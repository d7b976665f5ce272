package shows

import (
	"bytes"
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/hex"
	"fmt"
	"image"
	"image/jpeg"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// MaxPictures is how many pictures a show can have.
const MaxPictures = 8

// The sizes of a picture, in pixels of its longest side. A smaller picture is not enlarged.
const (
	Small  = 400
	Medium = 800
	Large  = 1600
)

// sizes are the sizes that are stored, the largest first. A photograph is compressed until it has the bytes of its
// size, so that a page with its pictures stays small on a phone.
var sizes = []struct {
	side, bytes int
	column      string
}{{Large, 250_000, "jpeg"}, {Medium, 45_000, "medium"}, {Small, 10_000, "small"}}

// Picture is a picture of a show.
type Picture struct {
	ID            string
	Width, Height int // of the size Large
}

// Path returns the path at which the shop serves a size of the picture.
func (p Picture) Path(side int) string { return fmt.Sprintf("/pictures/%s/%d.jpg", p.ID, side) }

// SrcSet returns all sizes for the attribute srcset.
func (p Picture) SrcSet() string {
	var all []string
	for _, size := range slices.Backward(sizes) {
		all = append(all, fmt.Sprintf("%s %dw", p.Path(size.side), fit(image.Pt(p.Width, p.Height), size.side).X))
		if size.side >= max(p.Width, p.Height) {
			break
		}
	}
	return strings.Join(all, ", ")
}

// Poster returns the picture for an upright frame: the first upright one, or else the first; nil = there is none.
func (sh Show) Poster() *Picture {
	return sh.first(func(p Picture) bool { return p.Height >= p.Width })
}

// Banner returns the picture for a wide frame: the first wide one, or else the first; nil = there is none.
func (sh Show) Banner() *Picture { return sh.first(func(p Picture) bool { return p.Width > p.Height }) }

func (sh Show) first(fits func(Picture) bool) *Picture {
	if len(sh.Pictures) == 0 {
		return nil
	}
	return &sh.Pictures[max(0, slices.IndexFunc(sh.Pictures, fits))]
}

func (all Shows) addPictures(ctx context.Context, s *store.Store, which string, values ...any) error {
	query := `select scope, picture, width, height from pictures where ` + which + ` order by scope, place, picture`
	for scan := range s.Rows(ctx, query, values...) {
		var scope string
		var p Picture
		if err := scan(&scope, &p.ID, &p.Width, &p.Height); err != nil {
			return err
		}
		sh := all[scope]
		sh.Pictures = append(sh.Pictures, p)
		all[scope] = sh
	}
	return nil
}

// PictureFile returns a size of a picture as JPEG, or sql.ErrNoRows.
func PictureFile(ctx context.Context, s *store.Store, id string, side int) (file []byte, err error) {
	for _, size := range sizes {
		if size.side == side {
			err = s.QueryRowContext(ctx, `select `+size.column+` from pictures where picture = $1`, id).Scan(&file)
			return file, err
		}
	}
	return nil, sql.ErrNoRows
}

// Upload is a picture in all its sizes, before it is stored.
type Upload struct {
	size  image.Point
	files [][]byte // in the order of sizes
}

// ReadUpload makes all sizes of a PNG, JPEG or WebP file. They are upright, and have none of the camera's notes.
func ReadUpload(file []byte) (*Upload, error) {
	picture, err := decodePicture(file, Large)
	if err != nil {
		return nil, err
	}
	u := &Upload{size: picture.Rect.Size()}
	for _, size := range sizes {
		picture = shrink(picture, size.side)
		var out bytes.Buffer
		for _, quality := range []int{85, 70, 50, 35} {
			out.Reset()
			if err := jpeg.Encode(&out, picture, &jpeg.Options{Quality: quality}); err != nil {
				return nil, err
			}
			if out.Len() <= size.bytes {
				break
			}
		}
		u.files = append(u.files, out.Bytes())
	}
	return u, nil
}

// ErrTooManyPictures says that a show would have more than MaxPictures.
var ErrTooManyPictures = fmt.Errorf("a show can have at most %d pictures", MaxPictures)

// ChangePictures removes pictures of a scope, puts one first ("" = none), and adds others at the end. It does all of
// that or nothing. A picture that the scope has already is not added again.
func (t Tables) ChangePictures(scope string, remove []string, first string, add ...*Upload) error {
	return change(t.Store, func(st *statements) {
		st.lock(scope)
		for _, id := range remove {
			st.run(`delete from pictures where scope = $1 and picture = $2`, scope, id)
		}
		st.run(`update pictures set place = (select min(place) - 1 from pictures where scope = $1)
			where scope = $1 and picture = $2`, scope, first)
		var count int
		for _, u := range add {
			st.read(&count, `select count(*) from pictures where scope = $1 and jpeg = $2`, scope, u.files[0])
			if count > 0 {
				continue
			}
			st.run(`insert into pictures (scope, picture, place, width, height, jpeg, medium, small)
				values ($1, $2, (select coalesce(max(place), 0) + 1 from pictures where scope = $1), $3, $4, $5, $6, $7)`,
				scope, hashOf([]byte(scope+" "), u.files[0]), u.size.X, u.size.Y, u.files[0], u.files[1], u.files[2])
		}
		st.read(&count, `select count(*) from pictures where scope = $1`, scope)
		if count > MaxPictures {
			st.err = ErrTooManyPictures
		}
	})
}

// hashOf returns a hash of 20 characters.
func hashOf(parts ...[]byte) string {
	hash := sha256.Sum256(slices.Concat(parts...))
	return hex.EncodeToString(hash[:10])
}

// Tiny is the size of a picture in a list on a phone, where a page has a dozen of them. It is not stored.
const Tiny = 240

// Thumbnail makes the size Tiny of a picture as JPEG, or returns sql.ErrNoRows.
func Thumbnail(ctx context.Context, s *store.Store, id string) ([]byte, error) {
	file, err := PictureFile(ctx, s, id, Small)
	if err != nil {
		return nil, err
	}
	picture, err := jpeg.Decode(bytes.NewReader(file))
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	err = jpeg.Encode(&out, shrink(picture, Tiny), &jpeg.Options{Quality: 70})
	return out.Bytes(), err
}
