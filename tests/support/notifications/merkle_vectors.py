"""Test vectors for the public log's Merkle tree: entries, and root hashes by tree size."""

KNOWN_ROOTS = {
    1: "6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d",
    5: "4e3bbb1f7b478dcfe71fb631631519a3bca12c9aefca1612bfce4c13a86264d4",
    8: "5dc9da79a70659a9ad559cb701ded9a2ab9d823aad2f4960cfe370eff4604328",
}
ENTRIES = [b"", *map(bytes.fromhex, ["00", "10", "2021", "3031", "40414243", "5051525354555657"])]
ENTRIES.append(bytes(range(0x60, 0x70)))
