holdfast_module(node_archive DEPS base crypto placement chain env ledger_state ledger archive
                ledger_simulate node_shared node_members TEST_DEPS consensus ledger_contracts
                ledger_queries ledger_verify node)
