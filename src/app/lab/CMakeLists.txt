find_package(Boost 1.81 REQUIRED COMPONENTS json)
holdfast_module(app_lab DEPS base crypto chain consensus ledger_contracts ledger_queries links
                console net sockets storage app_config app_client app_links app_private
                app_setup LIBRARIES Boost::headers Boost::json Threads::Threads EXCEPTIONS COLD)
