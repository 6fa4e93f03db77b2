package main

func main() {
	Run(func(n *Node) { NewStore(n) })
}
