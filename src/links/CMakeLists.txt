holdfast_module(links DEPS base chain ledger_contracts ledger ledger_queries ledger_simulate
                TEST_DEPS crypto env evm ledger_verify)
