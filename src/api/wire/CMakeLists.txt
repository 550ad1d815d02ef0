find_package(Boost 1.81 REQUIRED COMPONENTS json)
holdfast_module(api_wire DEPS base crypto chain ethereum ledger ledger_simulate mempool node_shared
                LIBRARIES Boost::headers Boost::json EXCEPTIONS)
