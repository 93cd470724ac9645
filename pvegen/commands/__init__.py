"""One module per command, with its options (`command`) and its implementation. `pvegen.main` lists them."""
