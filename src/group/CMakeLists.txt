holdfast_module(group DEPS base crypto chain sealing consensus hosted env ledger_state
                ledger TEST_DEPS ledger_contracts ledger_queries ledger_verify ledger_simulate evm)
