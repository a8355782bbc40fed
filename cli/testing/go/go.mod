module troupe/testing

go 1.27
