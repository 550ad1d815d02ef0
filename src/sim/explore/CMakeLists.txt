holdfast_module(sim_explore DEPS base)
