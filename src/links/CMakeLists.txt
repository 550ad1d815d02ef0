holdfast_module(links DEPS base crypto chain ledger_contracts ledger ledger_queries ledger_simulate
                TEST_DEPS env evm ledger_verify sim_model)
