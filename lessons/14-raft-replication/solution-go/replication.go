package main

import "sort"

const batchMax = 64

// Result is an error if it has a code.
type Result struct {
	Code  int  `json:"code,omitempty"`
	Value *int `json:"value,omitempty"`
}

type Replication struct {
	*Election
	Log                   Log
	CommitIndex           int
	Values                map[int]int
	NextIndex, MatchIndex map[string]int
	waiting               map[[2]int]Request // by index and term, because another leader's entry can take the index

	// Later labs replace these.
	Apply       func(Op) Result
	AfterCommit func()
}

func NewReplication(n *Node) *Replication {
	r := &Replication{Election: NewElection(n), Log: Log{0, []Entry{{}}}, Values: map[int]int{}, waiting: map[[2]int]Request{},
		NextIndex: map[string]int{}, MatchIndex: map[string]int{}}
	r.Apply, r.AfterCommit = r.apply, func() {}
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
	facts["values"], facts["next_index"], facts["match_index"] = r.Values, r.NextIndex, r.MatchIndex
	return facts
}

func (r *Replication) acceptEntries(request AppendRequest) bool {
	index := request.PrevLogIndex
	if index > r.Log.LastIndex() || r.Log.At(index).Term != request.PrevLogTerm {
		return false
	}
	for _, entry := range request.Entries {
		index++
		if index > r.Log.LastIndex() || r.Log.At(index).Term != entry.Term {
			r.Log.Put(index, entry)
		}
	}
	if request.LeaderCommit < index {
		index = request.LeaderCommit
	}
	r.commit(index)
	return true
}

func (r *Replication) beginLeading() {
	for _, peer := range r.Peers {
		r.NextIndex[peer] = r.Log.LastIndex() + 1
		r.MatchIndex[peer] = 0
	}
}

func (r *Replication) sendAppend(peer string) {
	first := r.NextIndex[peer]
	request := AppendRequest{r.Term, first - 1, r.Log.At(first - 1).Term, r.Log.From(first, batchMax), r.CommitIndex}
	Call(r.Node, peer, "append_entries", request, func(reply AppendReply) { r.appended(peer, request, reply) })
}

func (r *Replication) appended(peer string, request AppendRequest, reply AppendReply) {
	r.observe(reply.Term)
	// A refusal of an old request has the current term. An old reply must not count either.
	if r.Role != "leader" || request.Term != r.Term || reply.Term != r.Term {
		return
	}
	if reply.Success {
		r.matched(peer, request.PrevLogIndex+len(request.Entries))
	} else if request.PrevLogIndex == r.NextIndex[peer]-1 && request.PrevLogIndex > r.MatchIndex[peer] {
		if r.NextIndex[peer] -= batchMax; r.NextIndex[peer] <= r.MatchIndex[peer] {
			r.NextIndex[peer] = r.MatchIndex[peer] + 1
		}
		r.SendAppend(peer)
	}
}

func (r *Replication) matched(peer string, stored int) {
	if stored > r.MatchIndex[peer] {
		r.MatchIndex[peer] = stored
	}
	r.NextIndex[peer] = r.MatchIndex[peer] + 1
	all := []int{r.Log.LastIndex()}
	for _, name := range r.Peers {
		all = append(all, r.MatchIndex[name])
	}
	sort.Ints(all)
	if index := all[len(all)-r.majority]; index > r.CommitIndex && r.Log.At(index).Term == r.Term { // Figure 8
		r.commit(index)
	}
}

func (r *Replication) commit(index int) {
	for r.CommitIndex < index {
		r.CommitIndex++
		entry := r.Log.At(r.CommitIndex)
		if entry.Op == nil {
			continue
		}
		result := r.Apply(*entry.Op)
		key := [2]int{r.CommitIndex, entry.Term}
		if request, found := r.waiting[key]; found && result.Code != 0 {
			r.Fail(request, result.Code)
		} else if found {
			r.Reply(request, result)
		}
		delete(r.waiting, key)
	}
	r.AfterCommit()
}

func (r *Replication) apply(op Op) Result {
	value, exists := r.Values[op.Key]
	switch {
	case op.Type == "write":
		r.Values[op.Key] = *op.Value
	case !exists:
		return Result{Code: 20}
	case op.Type == "read":
		return Result{Value: &value}
	case value != *op.From:
		return Result{Code: 22}
	default:
		r.Values[op.Key] = *op.To
	}
	return Result{}
}

func (r *Replication) serve(request Request, op Op) {
	if r.Role != "leader" {
		r.Fail(request, 11)
		return
	}
	index := r.Log.LastIndex() + 1
	r.waiting[[2]int{index, r.Term}] = request
	r.Log.Put(index, Entry{r.Term, &op})
	r.sendHeartbeats()
}
