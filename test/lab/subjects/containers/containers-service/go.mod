module shoal.test/containers-service

go 1.27.0
