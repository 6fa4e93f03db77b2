package main

func main() {
	Run(func(n *Node) { NewRetries(n) })
}
