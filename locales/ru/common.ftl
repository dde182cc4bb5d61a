
list_and = { $rest } и { $last }
