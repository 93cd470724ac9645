"""Seeded sites: a first set-up of one to three nodes without internet, where not everything answers.

`spec` chooses a site's conditions, and `site` creates them. `administrator` runs the set-up and follows its advice,
`state` reads the effect, `alarms` reads the output, and `rules` judges both.
"""
