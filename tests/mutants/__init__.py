"""`make mutants`: plants one bug at a time in a throwaway copy, and lists those that no test notices."""
