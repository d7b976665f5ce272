// Package commands has the commands of parterre-shop.
package commands
