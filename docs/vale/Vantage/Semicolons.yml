extends: existence
message: "Write two sentences instead of a semicolon."
level: error
nonword: true
tokens:
  - ';(?=\s|$)'
