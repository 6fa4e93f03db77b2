prediction: pause
