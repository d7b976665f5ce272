// Package personal erases the data of people. It is the only package that writes to the tables of others.
package personal
