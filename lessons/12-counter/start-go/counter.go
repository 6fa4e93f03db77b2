package main

// Counter counts only its own additions. See Send and SetTimer in node.go.
type Counter struct {
	*Node
	Total int
}

func NewCounter(n *Node) *Counter {
	c := &Counter{Node: n}
	n.State = func() any { return map[string]any{"total": c.Total} }
	Handle(n, "add", func(request Request, body struct{ Delta int }) {
		c.Total += body.Delta
		n.Reply(request, None{})
	})
	Handle(n, "read", func(request Request, _ None) { n.Reply(request, map[string]int{"value": c.Total}) })
	return c
}
