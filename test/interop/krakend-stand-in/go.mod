module shoal/krakend-stand-in

go 1.27.0
