holdfast_module(imported DEPS base crypto chain env ethereum ledger_state evm ledger
                ledger_contracts ledger_simulate TEST_DEPS ledger_queries ledger_verify)
