holdfast_module(solidity_folder DEPS base solidity storage LIBRARIES Threads::Threads EXCEPTIONS
                COLD)
