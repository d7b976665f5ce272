// Package icc converts colours to sRGB, which browsers and printers assume for a picture without a profile.
//
// Data flow: an ICC profile, or primaries with a curve → a Space → the steps from a pixel to CIE XYZ → sRGB. It reads
// profiles of versions 2 and 4 for grey, RGB and CMYK (ICC.1:2022), with the perceptual intent and black point
// compensation.
//
// Invariants: a profile's tables are read in place, so no number in it decides how much memory or time is used. A Space
// has at most seven steps. A malformed profile gives no Space.
package icc
