extends: occurrence
message: "This sentence has more than 35 words. Split it, or make it a list."
level: error
scope: sentence
max: 35
token: '[^\s]+'
