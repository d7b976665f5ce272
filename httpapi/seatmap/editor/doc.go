// Package editor is the page of `parterre chart edit`, for drawing a hall: the buyers' seat map with editing tools.
// [Embedded] is the same page within another program, such as the shop.
//
// Data flow: the page reads the chart's JSON → each change goes to [Editor], which answers with the layout to draw, and
// with what is wrong → the page sends the JSON back to be saved.
//
//	drawing.js   the chart's JSON and what can be done to it     tools.js   what the mouse does on the plan
//	panel.js     the fields beside the plan                      editor.js  the page, undo, save
//	copy.js      copies and mirrored copies                      backdrop.js  the picture for tracing
//
// Invariants: the JSON belongs to package chart. The page changes the fields that it knows, and preserves all others.
// Reading or writing the file needs the secret in the page's address.
//
// Imports: packages chart and layout, and the seat map's scripts; serves one file on the machine that it runs on.
package editor
