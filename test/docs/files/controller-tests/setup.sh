cp -r experiments/controller/* .
