module planted

go 1.27
