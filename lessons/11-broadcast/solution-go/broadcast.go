package main

import "time"

type Numbers struct {
	Messages []int `json:"messages"`
}

type Broadcast struct {
	*Node
	Known      []int // in the order in which they came
	isKnown    map[int]bool
	neighbours []string
	Confirmed  map[string]int // how many of Known each neighbour has
}

func NewBroadcast(n *Node) *Broadcast {
	b := &Broadcast{Node: n, Known: []int{}, isKnown: map[int]bool{}, Confirmed: map[string]int{}}
	n.State = func() any { return map[string]any{"known": b.Known, "confirmed": b.Confirmed} }
	Handle(n, "topology", func(request Request, body struct{ Topology map[string][]string }) {
		b.neighbours = body.Topology[n.Name]
		n.Reply(request, None{})
	})
	Handle(n, "broadcast", func(request Request, body struct{ Message int }) { b.learn(request, Numbers{[]int{body.Message}}) })
	Handle(n, "gossip", b.learn)
	Handle(n, "read", func(request Request, _ None) { n.Reply(request, Numbers{b.Known}) })
	b.gossip()
	return b
}

func (b *Broadcast) learn(request Request, numbers Numbers) {
	for _, number := range numbers.Messages {
		if !b.isKnown[number] {
			b.isKnown[number] = true
			b.Known = append(b.Known, number)
		}
	}
	b.Reply(request, None{})
}

func (b *Broadcast) gossip() {
	b.SetTimer("gossip", 200*time.Millisecond, b.gossip)
	for _, name := range b.neighbours {
		b.offer(name, len(b.Known))
	}
}

func (b *Broadcast) offer(name string, end int) {
	if b.Confirmed[name] == end {
		return
	}
	Call(b.Node, name, "gossip", Numbers{b.Known[b.Confirmed[name]:end]}, func(None) {
		if end > b.Confirmed[name] {
			b.Confirmed[name] = end
		}
	})
}
