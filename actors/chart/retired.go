package chart

// Deprecated: use MaxColorChars.
const MaxColorBytes = MaxColorChars
