setup: shoal user add maria --role operator
