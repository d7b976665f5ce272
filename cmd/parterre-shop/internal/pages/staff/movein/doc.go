// Package movein has the page Settings, Move in: the upload of another system's files, their columns, the preview, the
// import, and taking an import back.
//
// An admin with the role Box office begins each of them behind the guard. The pages of a draft are only for the admin
// who has made it. They ask for no new sign-in, since a large import outlasts a recent one.
package movein
