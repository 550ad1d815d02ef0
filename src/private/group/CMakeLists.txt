holdfast_module(private_group DEPS base crypto chain private_sealing consensus private_engine env
                ledger_state ledger TEST_DEPS ledger_contracts ledger_queries ledger_verify
                ledger_simulate evm)
