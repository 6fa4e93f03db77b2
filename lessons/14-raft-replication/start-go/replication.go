package main

// Replication needs your file: cp ../13/election.go .
type Replication struct {
	*Election
	Log         Log
	CommitIndex int
}

func NewReplication(n *Node) *Replication {
	r := &Replication{Election: NewElection(n), Log: Log{0, []Entry{{}}}}
	r.LastLog = func() (int, int) { return r.Log.At(r.Log.LastIndex()).Term, r.Log.LastIndex() }
	r.AcceptEntries, r.BeginLeading, r.SendAppend = r.acceptEntries, r.beginLeading, r.sendAppend
	n.State = func() any { return r.Facts() }
	for _, kind := range []string{"read", "write", "cas"} {
		Handle(n, kind, r.serve)
	}
	return r
}

func (r *Replication) Facts() map[string]any {
	facts := r.Election.Facts()
	facts["log"], facts["log_start"], facts["commit_index"] = r.Log.Entries, r.Log.Start, r.CommitIndex
	return facts
}

// Rules 1 and 2. Add rule 3 to onRequestVote.
func (r *Replication) acceptEntries(request AppendRequest) bool { panic("acceptEntries") }

// Set up what a leader knows about each follower.
func (r *Replication) beginLeading() {}

// Rules 4 and 5.
func (r *Replication) sendAppend(peer string) {}

// Rule 6.
func (r *Replication) commit(index int) {}

// Rules 4 and 7.
func (r *Replication) serve(request Request, op Op) { r.Fail(request, 11) }
