"""Sample values for requests that change the member register."""

EVIDENCE = {"evidence": "登记机关公告"}
IDENTIFIERS = "91110108QTY458N227", "91110108K8PBRNYTP7"
