{% include "steps/files/step.sh" %}
