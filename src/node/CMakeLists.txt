holdfast_module(node FOLDERS finality observers sync DEPS base crypto chain consensus env
                ledger_state ledger_contracts journal ledger archive ledger_queries node_shared
                node_members node_archive mempool TEST_DEPS pow ledger_verify node_engines)
