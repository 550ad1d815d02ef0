holdfast_module(imported DEPS base crypto chain env ethereum ledger_state evm ledger
                ledger_simulate TEST_DEPS ledger_contracts ledger_queries ledger_verify)
