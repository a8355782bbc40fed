cp experiments/controller/* .
