find_package(Boost 1.81 REQUIRED)
find_package(OpenSSL REQUIRED)
holdfast_module(net DEPS base crypto env session sockets stages
                LIBRARIES Boost::headers OpenSSL::SSL Threads::Threads EXCEPTIONS)
