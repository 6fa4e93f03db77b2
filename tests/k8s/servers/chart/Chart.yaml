apiVersion: v2
name: servers
description: Real servers, with values that switch on mistakes from public reports. The defaults are correct.
version: 1.0.0
