package main

type Numbers struct {
	Messages []int `json:"messages"`
}

// Broadcast keeps its numbers to itself. See Send, Call and SetTimer in node.go.
type Broadcast struct {
	*Node
	Known []int
}

func NewBroadcast(n *Node) *Broadcast {
	b := &Broadcast{Node: n, Known: []int{}}
	n.State = func() any { return map[string]any{"known": b.Known} }
	Handle(n, "topology", func(request Request, body struct{ Topology map[string][]string }) {
		n.Reply(request, None{})
	})
	Handle(n, "broadcast", func(request Request, body struct{ Message int }) {
		b.Known = append(b.Known, body.Message)
		n.Reply(request, None{})
	})
	Handle(n, "read", func(request Request, _ None) { n.Reply(request, Numbers{b.Known}) })
	return b
}
