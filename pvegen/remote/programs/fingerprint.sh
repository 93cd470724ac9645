# Prints the certificate fingerprint that a node needs to join through this node's API.
sh "$file" fingerprint
