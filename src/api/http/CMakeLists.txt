find_package(Boost 1.81 REQUIRED COMPONENTS json)
find_package(OpenSSL REQUIRED)
holdfast_module(api_http DEPS base crypto stages sockets oidc api_wire api_service api_methods
                api_rest
                LIBRARIES Boost::headers Boost::json OpenSSL::SSL Threads::Threads EXCEPTIONS)
