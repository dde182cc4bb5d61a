# The name of this language, in the language itself.

# Joins the last item of a list to the others, which are separated by commas.
list_and = { $rest } and { $last }
