// The same project with ethers and Mocha. The plugin has its other name here, and comes last.
import toolbox from "@nomicfoundation/hardhat-toolbox-mocha-ethers";
import { defineConfig } from "hardhat/config";
import holdfast from "hardhat-holdfast";
import settings from "./settings.js";

export default defineConfig({ plugins: [toolbox, holdfast], ...settings });
