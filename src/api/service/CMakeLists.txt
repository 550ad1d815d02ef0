find_package(Boost 1.81 REQUIRED COMPONENTS json)
find_package(OpenSSL REQUIRED)
holdfast_module(api_service DEPS base crypto chain ledger_state ledger ledger_simulate links archive
                mempool node_shared stages console oidc api_wire
                LIBRARIES Boost::headers Boost::json OpenSSL::SSL Threads::Threads EXCEPTIONS)
