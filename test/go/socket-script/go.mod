module example.com/socket-script

go 1.27
