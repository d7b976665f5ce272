// Package scope knows what an API key is for. It has no table.
//
// [Names] are the events or the charts of a key. A [Catalog] is the shop's catalogue as one key may see it: the staff's
// pages get no other. It also says whether the key covers a setting that several events share.
//
// The cluster checks keys, too, but not while its access is off or only warns, and the shop reads with its own key.
package scope
