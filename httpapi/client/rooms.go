package client

import (
	"context"
	"net/http"
	"time"
)

// The states of a visitor.
const (
	VisitorBefore   = "before" // has joined before the pre-queue opened
	VisitorPreQueue = "pre_queue"
	VisitorWaiting  = "waiting"
	VisitorReady    = "ready" // may enter until EnterBy
	VisitorInside   = "inside"
	VisitorLeft     = "left"
	VisitorLapsed   = "lapsed"
	VisitorSoldOut  = "sold_out"
	VisitorClosed   = "closed"
	VisitorOpen     = "open"
)

// RoomSettings create or change a waiting room. A nil or empty field takes its default.
type RoomSettings struct {
	Mode               string     `json:"mode"` // random, fifo, open or closed
	PreQueueOpensAt    *time.Time `json:"prequeue_opens_at,omitempty"`
	OpensAt            *time.Time `json:"opens_at,omitempty"`
	MaxInside          int        `json:"max_inside,omitempty"`
	AdmitPerMinute     int        `json:"admit_per_minute,omitempty"`
	EnterWithinSeconds int        `json:"enter_within_seconds,omitempty"`
	IdleSeconds        int        `json:"idle_seconds,omitempty"`
	StaySeconds        int        `json:"stay_seconds,omitempty"`
	TokenLifeSeconds   int        `json:"token_life_seconds,omitempty"`
	TargetCommitMS     *int       `json:"target_commit_ms,omitempty"`
	PartyThousandths   int        `json:"party_thousandths,omitempty"`
	PublicShare        int        `json:"public_share,omitempty"`
	Lanes              []RoomLane `json:"lanes,omitempty"`
	ShopURL            string     `json:"shop_url,omitempty"`
	Join               string     `json:"join,omitempty"`       // anyone, buyer or invitation
	Allotments         []string   `json:"allotments,omitempty"` // counted as stock; empty = the open places
	// MaxPerAddress limits the numbers that one network address has in line; 0 = no limit.
	MaxPerAddress int `json:"max_per_address,omitempty"`

	// These settings need feature level 7.
	ClosesAt          *time.Time `json:"closes_at,omitempty"`
	MaxPlacesPerBuyer int        `json:"max_places_per_buyer,omitempty"` // lowers the event's limit
	ShowPrices        bool       `json:"show_prices,omitempty"`
	Notice            Notice     `json:"notice,omitzero"` // nil keeps the room's notice, and an empty one removes it
}

// Notice is a plain text for a room's visitors, by language: "en", "de" or "fr". Each has at most 280 characters.
type Notice = map[string]string

// RoomLane is a lane beside the public one.
type RoomLane struct {
	Lane  string `json:"lane"`
	Share int    `json:"share,omitempty"`
}

// RoomReceipt is the answer to an operator's command for a room.
type RoomReceipt struct {
	Event string `json:"event"`
	Phase string `json:"phase"`
	Room  string `json:"room,omitempty"` // "" = the general room
}

// Room is a waiting room's public figures.
type Room struct {
	Event              string       `json:"event"`
	Mode               string       `json:"mode"`
	Phase              string       `json:"phase"`
	PreQueueOpensAt    *time.Time   `json:"prequeue_opens_at"`
	OpensAt            *time.Time   `json:"opens_at"`
	SaleOpensAt        *time.Time   `json:"sale_opens_at"` // set while the sale is closed, if its opening is known
	Join               string       `json:"join"`
	MaxInside          int          `json:"max_inside"`
	AdmitPerMinute     int          `json:"admit_per_minute"`
	RatePerMinute      int          `json:"rate_per_minute"`
	Inside             int          `json:"inside"`
	Called             int          `json:"called"`
	Present            int          `json:"present"` // waiting visitors who are still there, estimated
	PressurePermille   int          `json:"pressure_permille"`
	Free               int          `json:"free"`
	Held               int          `json:"held"`
	EnterWithinSeconds int          `json:"enter_within_seconds"`
	IdleSeconds        int          `json:"idle_seconds"`
	StaySeconds        int          `json:"stay_seconds"`
	TokenLifeSeconds   int          `json:"token_life_seconds"`
	Allotments         []string     `json:"allotments"`
	ShopURL            string       `json:"shop_url"`
	SeedHash           string       `json:"seed_hash"` // hexadecimal; "" without a draw
	Seed               string       `json:"seed"`      // "" before the draw
	Lanes              []LaneFigure `json:"lanes"`
	MaxPerAddress      int          `json:"max_per_address,omitempty"` // 0 = no limit

	Room              string      `json:"room,omitempty"` // "" = the general room
	ClosesAt          *time.Time  `json:"closes_at,omitempty"`
	MaxPlacesPerBuyer int         `json:"max_places_per_buyer,omitempty"`
	ShowPrices        bool        `json:"show_prices,omitempty"`
	Prices            *RoomPrices `json:"prices,omitempty"`      // with ShowPrices, while a place is free
	LivePrices        bool        `json:"live_prices,omitempty"` // with ShowPrices
	OtherDraws        []RoomDraw  `json:"other_draws,omitempty"`
	DeletedDraws      int         `json:"deleted_draws,omitempty"` // OtherDraws lists the largest eight
	Round             int         `json:"round,omitempty"`         // higher than that of any deleted room of its name
	Notice            Notice      `json:"notice,omitempty"`
}

// RoomAddresses says which network addresses have the most numbers in line. Only a room with a limit counts them.
type RoomAddresses struct {
	Event          string        `json:"event"`
	MaxPerAddress  int           `json:"max_per_address"`
	Numbers        int           `json:"numbers"`
	WithoutAddress int           `json:"without_address"` // of Numbers; these are not limited
	Addresses      []RoomAddress `json:"addresses"`       // at most 20 with several numbers, the largest first
	Room           string        `json:"room,omitempty"`
}

// RoomAddress is an address, or an IPv6 /56.
type RoomAddress struct {
	Hash    string `json:"hash"` // differs from room to room
	Numbers int    `json:"numbers"`
}

// LaneFigure holds one lane's figures.
type LaneFigure struct {
	Lane       string `json:"lane"`
	Share      int    `json:"share"`
	Given      uint64 `json:"given"`
	Drawn      uint64 `json:"drawn"`
	CalledUpTo uint64 `json:"called_up_to"`
	Waiting    uint64 `json:"waiting"`
	Present    uint64 `json:"present"`
}

// JoinRequest describes a joining visitor. All fields are optional.
type JoinRequest struct {
	Buyer      string `json:"buyer,omitempty"`
	Lane       string `json:"lane,omitempty"`
	Invitation string `json:"invitation,omitempty"`
}

// Visitor is a visitor's place in line. Unknown fields are nil.
type Visitor struct {
	Event              string     `json:"event"`
	Token              string     `json:"token"` // set only by JoinRoom
	Number             uint64     `json:"number"`
	Lane               string     `json:"lane"`
	LaneIndex          int        `json:"lane_index"`
	State              string     `json:"state"`
	Place              *uint64    `json:"place"`    // index in the order of the draw, from 0
	Position           *uint64    `json:"position"` // in line now: Ahead + 1
	Ahead              *uint64    `json:"ahead"`
	Waiting            uint64     `json:"waiting"`
	WaitSeconds        *int       `json:"wait_seconds"`
	WaitLowSeconds     *int       `json:"wait_low_seconds"`
	WaitHighSeconds    *int       `json:"wait_high_seconds"`
	EnterBy            *time.Time `json:"enter_by"`
	EnterWithinSeconds *int       `json:"enter_within_seconds"`
	PollAfterSeconds   int        `json:"poll_after_seconds"`
	Room               Room       `json:"room"`
}

// Inside is the answer to a visitor who enters.
type Inside struct {
	Event     string    `json:"event"`
	State     string    `json:"state"`
	Pass      string    `json:"pass"`
	Session   uint64    `json:"session"`
	Number    uint64    `json:"number"`
	Lane      string    `json:"lane"`
	LaneIndex int       `json:"lane_index"`
	IdleAt    time.Time `json:"idle_at"`
	ExpiresAt time.Time `json:"expires_at"`
	ShopURL   string    `json:"shop_url"`
}

// InviteRequest asks for an invitation to a lane.
type InviteRequest struct {
	Lane        string `json:"lane"`
	Buyer       string `json:"buyer,omitempty"`
	LifeSeconds int    `json:"life_seconds,omitempty"`
	AnyBuyer    bool   `json:"any_buyer,omitempty"` // Buyer counts only in the room: holds may name any buyer
}

// Invitation lets a visitor join a lane. If it names a buyer, only that buyer can use it.
type Invitation struct {
	Event      string    `json:"event"`
	Lane       string    `json:"lane"`
	Invitation string    `json:"invitation"`
	ExpiresAt  time.Time `json:"expires_at"`
	Room       string    `json:"room,omitempty"`
	Round      int       `json:"round,omitempty"` // of its room
}

// PutRoom makes a waiting room, or replaces all its settings: PatchRoom changes single ones. Like all calls about a
// room, it takes the option InRoom.
func (c *Client) PutRoom(ctx context.Context, event string, s RoomSettings, options ...Option) (*RoomReceipt, error) {
	return into[RoomReceipt](ctx, c, http.MethodPut, roomPath(event, "", options), s, options)
}

// PatchRoom changes the settings that are named, as in RoomSettings' JSON; nil = back to the default.
func (c *Client) PatchRoom(
	ctx context.Context, event string, settings map[string]any, options ...Option,
) (*RoomReceipt, error) {
	return into[RoomReceipt](ctx, c, http.MethodPatch, roomPath(event, "", options), settings, options)
}

// SetRoomNotice replaces the notice for a room's visitors. nil removes it.
func (c *Client) SetRoomNotice(ctx context.Context, event string, n Notice, options ...Option) (*RoomReceipt, error) {
	return c.PatchRoom(ctx, event, map[string]any{"notice": n}, options...)
}

// Room reads a waiting room's public figures.
func (c *Client) Room(ctx context.Context, event string, options ...Option) (*Room, error) {
	return into[Room](ctx, c, http.MethodGet, roomPath(event, "", options), nil, options)
}

// RoomAddresses reads which network addresses have the most numbers in line.
func (c *Client) RoomAddresses(ctx context.Context, event string, options ...Option) (*RoomAddresses, error) {
	return into[RoomAddresses](ctx, c, http.MethodGet, roomPath(event, "/addresses", options), nil, options)
}

// JoinRoom joins the line. The answer's token proves the visitor's place.
func (c *Client) JoinRoom(ctx context.Context, event string, r JoinRequest, options ...Option) (*Visitor, error) {
	return into[Visitor](ctx, c, http.MethodPost, roomPath(event, "/visitors", options), r, options)
}

// Visitor returns a visitor's place in line.
func (c *Client) Visitor(ctx context.Context, event, token string, options ...Option) (*Visitor, error) {
	options = append(options, withToken(token))
	return into[Visitor](ctx, c, http.MethodGet, roomPath(event, "/visitors/me", options), nil, options)
}

// EnterRoom enters with the token of a visitor who was called.
func (c *Client) EnterRoom(ctx context.Context, event, token string, options ...Option) (*Inside, error) {
	options = append(options, withToken(token))
	return into[Inside](ctx, c, http.MethodPost, roomPath(event, "/visitors/me/enter", options), nil, options)
}

// LeaveRoom gives a place up.
func (c *Client) LeaveRoom(ctx context.Context, event, token string, options ...Option) error {
	options = append(options, withToken(token))
	return c.do(ctx, http.MethodPost, roomPath(event, "/visitors/me/leave", options), nil, nil, options)
}

// Invite signs an invitation to a lane.
func (c *Client) Invite(ctx context.Context, event string, r InviteRequest, options ...Option) (*Invitation, error) {
	return into[Invitation](ctx, c, http.MethodPost, roomPath(event, "/invitations", options), r, options)
}

// orderRoom sends an operator's command for a room.
func (c *Client) orderRoom(ctx context.Context, event, order string, in any, options []Option) (*RoomReceipt, error) {
	return into[RoomReceipt](ctx, c, http.MethodPost, roomPath(event, order, options), in, options)
}

// PauseRoom stops calling visitors until ResumeRoom.
func (c *Client) PauseRoom(ctx context.Context, event string, options ...Option) (*RoomReceipt, error) {
	return c.orderRoom(ctx, event, "/pause", nil, options)
}

// ResumeRoom ends a pause.
func (c *Client) ResumeRoom(ctx context.Context, event string, options ...Option) (*RoomReceipt, error) {
	return c.orderRoom(ctx, event, "/resume", nil, options)
}

// CloseRoom stops admitting visitors.
func (c *Client) CloseRoom(ctx context.Context, event string, options ...Option) (*RoomReceipt, error) {
	return c.orderRoom(ctx, event, "/close", nil, options)
}

// RotateRoomKeys creates a new key for signing the room's tokens.
func (c *Client) RotateRoomKeys(ctx context.Context, event string, options ...Option) (*RoomReceipt, error) {
	return c.orderRoom(ctx, event, "/keys", nil, options)
}

// SetRoomRate sets how many visitors are called per minute; 0 = as many as there are places.
func (c *Client) SetRoomRate(
	ctx context.Context, event string, perMinute int, options ...Option,
) (*RoomReceipt, error) {
	return c.orderRoom(ctx, event, "/rate", map[string]int{"admit_per_minute": perMinute}, options)
}

// AdmitToRoom calls a number of visitors at once.
func (c *Client) AdmitToRoom(ctx context.Context, event string, count int, options ...Option) (*RoomReceipt, error) {
	return c.orderRoom(ctx, event, "/admit", map[string]int{"count": count}, options)
}

// RecallToRoom restores the place of a visitor whose call lapsed or whose visit ended. Lane "" is the public lane.
func (c *Client) RecallToRoom(
	ctx context.Context, event, lane string, number uint64, options ...Option,
) (*RoomReceipt, error) {
	in := map[string]any{"number": number}
	if lane != "" {
		in["lane"] = lane
	}
	return c.orderRoom(ctx, event, "/recall", in, options)
}
