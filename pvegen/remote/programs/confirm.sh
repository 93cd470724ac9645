# Confirms the change that the script $file has put on trial.
sh "$file" confirm
