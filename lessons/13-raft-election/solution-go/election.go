package main

import "time"

type Election struct {
	*Node
	Role     string
	Term     int
	VotedFor string
	votes    map[string]bool
	majority int

	// Later labs replace these.
	LastLog       func() (term, index int)
	AcceptEntries func(AppendRequest) bool
	BeginLeading  func()
	SendAppend    func(peer string)
}

func NewElection(n *Node) *Election {
	e := &Election{Node: n, Role: "follower", majority: (len(n.Peers)+1)/2 + 1}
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

func (e *Election) resetTimeout() {
	e.SetTimer("election", time.Duration(500+e.Rand.Intn(500))*time.Millisecond, e.campaign)
}

func (e *Election) become(role string) {
	if e.Role == "leader" {
		e.CancelTimer("heartbeat")
		e.resetTimeout()
	}
	e.Role = role
	e.Note("%s in term %d", role, e.Term)
}

func (e *Election) observe(term int) {
	if term > e.Term {
		e.Term, e.VotedFor = term, ""
		e.become("follower")
	}
}

// follow returns whether the sender is the current leader.
func (e *Election) follow(term int) bool {
	e.observe(term)
	if term < e.Term {
		return false
	}
	e.resetTimeout()
	if e.Role != "follower" {
		e.become("follower")
	}
	return true
}

func (e *Election) onRequestVote(request Request, body VoteRequest) {
	e.observe(body.Term)
	term, index := e.LastLog()
	isUpToDate := body.LastLogTerm > term || body.LastLogTerm == term && body.LastLogIndex >= index
	granted := body.Term == e.Term && (e.VotedFor == "" || e.VotedFor == request.Src) && isUpToDate
	if granted {
		e.VotedFor = request.Src
		e.resetTimeout()
	}
	e.Reply(request, VoteReply{e.Term, granted})
}

func (e *Election) onAppendEntries(request Request, body AppendRequest) {
	success := e.follow(body.Term) && e.AcceptEntries(body)
	e.Reply(request, AppendReply{e.Term, success})
}

func (e *Election) campaign() {
	e.Term++
	e.VotedFor, e.votes = e.Name, map[string]bool{e.Name: true}
	e.become("candidate")
	e.resetTimeout()
	term, index := e.LastLog()
	for _, peer := range e.Peers {
		peer := peer
		Call(e.Node, peer, "request_vote", VoteRequest{e.Term, index, term}, func(reply VoteReply) { e.countVote(peer, reply) })
	}
}

func (e *Election) countVote(peer string, reply VoteReply) {
	e.observe(reply.Term)
	if e.Role != "candidate" || reply.Term != e.Term || !reply.VoteGranted {
		return
	}
	e.votes[peer] = true
	if len(e.votes) >= e.majority {
		e.become("leader")
		e.CancelTimer("election")
		e.BeginLeading()
		e.sendHeartbeats()
	}
}

func (e *Election) sendHeartbeats() {
	e.SetTimer("heartbeat", 100*time.Millisecond, e.sendHeartbeats)
	for _, peer := range e.Peers {
		e.SendAppend(peer)
	}
}

func (e *Election) sendEmptyAppend(peer string) {
	request := AppendRequest{Term: e.Term, Entries: []Entry{}}
	Call(e.Node, peer, "append_entries", request, func(reply AppendReply) { e.observe(reply.Term) })
}
