package main

type Election struct {
	*Node
	Role     string
	Term     int
	VotedFor string

	// Later labs replace these.
	LastLog       func() (term, index int)
	AcceptEntries func(AppendRequest) bool
	BeginLeading  func()
	SendAppend    func(peer string)
}

func NewElection(n *Node) *Election {
	e := &Election{Node: n, Role: "follower"}
	e.LastLog = func() (int, int) { return 0, 0 }
	e.AcceptEntries = func(AppendRequest) bool { return true }
	e.BeginLeading = func() {}
	e.SendAppend = e.sendEmptyAppend
	n.State = func() any { return e.Facts() }
	Handle(n, "request_vote", e.onRequestVote)
	Handle(n, "append_entries", e.onAppendEntries)
	e.resetTimeout()
	return e
}

// Facts are what the player shows.
func (e *Election) Facts() map[string]any {
	return map[string]any{"role": e.Role, "term": e.Term, "voted_for": e.VotedFor}
}

// Rule 4. Use SetTimer, Rand and campaign.
func (e *Election) resetTimeout() {}

// Rule 2. Call it for every request and every reply.
func (e *Election) observe(term int) {}

// Rule 3. Lab 14 adds a comparison with LastLog.
func (e *Election) onRequestVote(request Request, body VoteRequest) {
	e.Reply(request, VoteReply{e.Term, false})
}

// Rules 2, 4 and 6. If the sender is the current leader, AcceptEntries gives the answer.
func (e *Election) onAppendEntries(request Request, body AppendRequest) {
	e.Reply(request, AppendReply{e.Term, false})
}

// Rules 5 and 6. Use LastLog and Call. Call BeginLeading once for each election that this node wins.
func (e *Election) campaign() {}

// Rule 7. Use SendAppend and SetTimer. Cancel that timer when the node steps down.
func (e *Election) sendHeartbeats() {}

// Sends one append_entries, and handles its reply.
func (e *Election) sendEmptyAppend(peer string) {}
