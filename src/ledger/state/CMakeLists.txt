holdfast_module(ledger_state DEPS base crypto chain env evm TEST_DEPS ledger_contracts ledger
                ledger_queries ledger_simulate ledger_verify)
