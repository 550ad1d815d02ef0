find_package(Boost 1.81 REQUIRED COMPONENTS json)
holdfast_module(imported_explore DEPS crypto chain ethereum ledger_state ledger ledger_simulate
                imported api_wire api_service api_methods TEST_DEPS env api_http api LIBRARIES
                Boost::headers Boost::json Threads::Threads EXCEPTIONS COLD)
