package main

func main() {
	Run(func(n *Node) { NewMembers(n) })
}
