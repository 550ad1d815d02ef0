// Opens two connections, and never ends by itself.
import { network } from "hardhat";

const connections = [await network.connect(), await network.connect()];
console.log("connected");
setInterval(() => connections, 1000);
