holdfast_module(console_explorer DEPS base crypto solidity chain private_sealing evm
                ledger_contracts ledger ledger_queries ledger_simulate links node_shared console
                TEST_DEPS env ledger_verify)
