module example.com/asserting

go 1.27

require github.com/antithesishq/antithesis-sdk-go v0.9.0
