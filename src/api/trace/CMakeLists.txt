holdfast_module(api_trace DEPS crypto chain ledger_state evm api_wire EXCEPTIONS)
