find_package(Boost 1.81 REQUIRED COMPONENTS json)
holdfast_module(solidity DEPS base crypto LIBRARIES Boost::json EXCEPTIONS COLD)
