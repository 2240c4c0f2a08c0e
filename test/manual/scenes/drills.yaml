setup: apply_shop Hello
