package pages

import (
	"iter"
	"slices"
	"unsafe"
)

// Array is an array in pages.
type Array[T any] struct {
	pages []page[T]
	shift uint8  // a page has 1<<shift cells
	mask  uint32 // 1<<shift - 1, which every access would otherwise compute
}

type page[T any] struct {
	cells  []T
	shared bool // a copy reads the cells, so they must not change
}

// NewArray creates an empty array whose pages have 1<<shift cells.
func NewArray[T any](shift uint8) Array[T] { return Array[T]{shift: shift, mask: 1<<shift - 1} }

// Filled creates an array of exactly n cells of one value.
func Filled[T comparable](shift uint8, n int, value T) Array[T] {
	a := NewArray[T](shift)
	for size := 1 << shift; n > 0; n -= size {
		cells := make([]T, min(n, size))
		if value != cells[0] {
			for i := range cells {
				cells[i] = value
			}
		}
		a.pages = append(a.pages, page[T]{cells: cells})
	}
	return a
}

// At returns a cell for reading. The pointer is valid until the next Edit.
func (a *Array[T]) At(i uint32) *T {
	shift := a.shift & 31 // spares the compiler's check for longer shifts
	return &a.pages[i>>shift].cells[i&a.mask]
}

// Edit returns a cell for writing, on a page that no copy reads.
func (a *Array[T]) Edit(i uint32) *T {
	p := &a.pages[i>>(a.shift&31)]
	if p.shared {
		p.unshare()
	}
	return &p.cells[i&a.mask]
}

func (p *page[T]) unshare() {
	p.cells = append(make([]T, 0, len(p.cells)), p.cells...)
	p.shared = false
}

// Grow makes room for cell i, which must be at most one page beyond the array's end.
func (a *Array[T]) Grow(i uint32) {
	if int(i>>a.shift) == len(a.pages) {
		a.pages = append(a.pages, page[T]{cells: make([]T, 1<<a.shift)})
	}
}

// Page returns the cells of the page that has cell i.
func (a *Array[T]) Page(i uint32) []T { return a.pages[i>>a.shift].cells }

// Pages yields the cells of each page, with the index of its first cell.
func (a *Array[T]) Pages() iter.Seq2[uint32, []T] {
	return func(yield func(uint32, []T) bool) {
		for i := range a.pages {
			if !yield(uint32(i)<<a.shift, a.pages[i].cells) {
				return
			}
		}
	}
}

// Share returns a copy that never changes, however the array is edited.
func (a *Array[T]) Share() Array[T] {
	for i := range a.pages {
		a.pages[i].shared = true
	}
	return a.Own()
}

// Own returns a copy of a shared array that can be edited.
func (a *Array[T]) Own() Array[T] {
	return Array[T]{pages: slices.Clone(a.pages), shift: a.shift, mask: a.mask}
}

// Bytes returns the memory that the array takes.
func (a *Array[T]) Bytes() int {
	bytes := cap(a.pages) * int(unsafe.Sizeof(page[T]{}))
	for i := range a.pages {
		bytes += cap(a.pages[i].cells) * int(unsafe.Sizeof(*new(T)))
	}
	return bytes
}
