package main

func main() {
	Run(func(n *Node) { NewRestarts(n) })
}
