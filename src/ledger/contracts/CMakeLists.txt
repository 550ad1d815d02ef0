holdfast_module(ledger_contracts FOLDERS faults governance links members policy proposals staking
                DEPS base crypto placement chain ledger_state pow_headers TEST_DEPS consensus env
                evm ledger ledger_queries ledger_simulate ledger_verify)
