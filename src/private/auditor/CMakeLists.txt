holdfast_module(private_auditor DEPS base crypto chain pow private_group TEST_DEPS env
                ledger_contracts ledger ledger_queries ledger_verify ledger_simulate evm)
