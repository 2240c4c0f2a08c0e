module drivers

go 1.26.8
