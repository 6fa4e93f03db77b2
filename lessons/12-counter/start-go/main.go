package main

func main() {
	Run(func(n *Node) { NewCounter(n) })
}
