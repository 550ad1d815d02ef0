holdfast_module(api_trace DEPS crypto ledger_state evm api_wire EXCEPTIONS)
