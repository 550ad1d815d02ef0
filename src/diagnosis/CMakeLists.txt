holdfast_module(diagnosis DEPS base chain session ledger node_shared COLD)
