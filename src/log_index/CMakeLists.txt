holdfast_module(log_index DEPS base crypto ledger ledger_queries api_service stages storage
                TEST_DEPS chain env evm ledger_state ledger_contracts ledger_simulate ledger_verify
                LIBRARIES Threads::Threads EXCEPTIONS)
