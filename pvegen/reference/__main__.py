"""The entry point of `python -m pvegen.reference`."""

from pvegen.reference import main

main()
