cp -r "$CHECKOUT/examples/mirror/." .
