find_package(Boost 1.81 REQUIRED COMPONENTS json)
find_package(OpenSSL REQUIRED)
holdfast_module(api_methods DEPS base crypto chain ethereum solidity evm ledger_contracts ledger
                ledger_state ledger_simulate ledger_queries links mempool diagnosis console
                api_wire api_trace api_service
                LIBRARIES Boost::headers Boost::json OpenSSL::SSL EXCEPTIONS)
