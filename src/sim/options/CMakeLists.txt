holdfast_module(sim_options DEPS base chain)
