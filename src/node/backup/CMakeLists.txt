holdfast_module(node_backup DEPS base crypto chain env ledger node_shared TEST_DEPS ledger_verify
                node)
