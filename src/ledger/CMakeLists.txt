holdfast_module(ledger FOLDERS history recovery rules snapshot DEPS base crypto chain env ethereum
                ledger_state evm ledger_contracts TEST_DEPS ledger_queries ledger_simulate
                ledger_verify)
