package terdut

var BuildServer = Config{}.buildServer
