holdfast_module(node_recover DEPS base crypto chain consensus env journal ledger ledger_state
                ledger_queries node_shared node_members node_engines node TEST_DEPS bft
                ledger_contracts)
