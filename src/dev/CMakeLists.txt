find_package(Boost 1.81 REQUIRED COMPONENTS json)
holdfast_module(dev DEPS base crypto chain env evm ledger_state ledger_contracts ledger mempool
                ledger_simulate node_shared api_wire api_service api_methods dev_fork
                dev_stack_trace TEST_DEPS ledger_queries ledger_verify api_http api LIBRARIES
                Boost::headers Boost::json Threads::Threads EXCEPTIONS)
