# Counts the runs of calendar events (parse_calendar_event in proxmox-time). Its year has twelve months of four weeks,
# so that another weekday or day of the month gives the same result.

BEGIN {
    split("mon tue wed thu fri sat sun", WeekdayNames, " ")
    Keywords["minutely"] = "*"
    Keywords["hourly"] = "0"
    Keywords["daily"] = "0:0"
    Keywords["weekly"] = "mon"
    Keywords["monthly"] = "*-1"
    Keywords["quarterly"] = "1/3-1"
    Keywords["semiannually"] = Keywords["semi-annually"] = "1/6-1"
    Keywords["yearly"] = Keywords["annually"] = "1-1"
}

# Sets IsChosen[unit, VALUE] for a field such as "1..5,10/2", whose values start at `first`. Returns their number.
function choose(unit, field, first, size,    items, i, parts, bounds, last, value, count) {
    for (i = split(field, items, ","); i > 0; i--) {
        split(items[i], parts, "/")
        if (split(parts[1], bounds, "[.][.]") == 2) last = bounds[2] + 0
        else if (parts[1] == "*" || parts[2] + 0) last = first + size - 1
        else last = bounds[1] + 0
        value = parts[1] == "*" ? first : bounds[1] + 0
        # A range may wrap around, as in "sat..mon".
        if (last < value) last += size
        for (; value <= last; value += parts[2] + 0 ? parts[2] : 1)
            if (!IsChosen[unit, (value - first) % size]++) count++
    }
    return count
}

# Sets IsChosen for "[WEEKDAYS] [[YEARS-]MONTHS-DAYS] [[HOURS:]MINUTES] [UTC]". Returns the runs on such a day.
function parse_event(event,    words, i, weekdays, date, time, fields) {
    sub(/ *(UTC)?$/, "", event)
    if (event in Keywords) event = Keywords[event]
    weekdays = "*"
    date = "*-*"
    time = "0:0"
    for (i = split(tolower(event), words, " "); i > 0; i--) {
        if (words[i] ~ /^[a-z]/) weekdays = words[i]
        else if (words[i] ~ /-/) date = words[i]
        else time = words[i] ~ /:/ ? words[i] : "*:" words[i]
    }
    split("", IsChosen)
    for (i = 1; i <= 7; i++) gsub(WeekdayNames[i] "[a-z]*", i, weekdays)
    choose("weekday", weekdays, 1, 7)
    i = split(date, fields, "-")
    choose("month", fields[i - 1], 1, 12)
    choose("day", fields[i], 1, 28)
    split(time, fields, ":")
    return choose("hour", fields[1], 0, 24) * choose("minute", fields[2], 0, 60)
}

function mark_period(events, key, period) {
    if (!HasRun[key, period]++) Periods[events, key]++
}

function mark_day(events, day,    hour) {
    for (hour = 0; hour < 24; hour++) if (IsChosen["hour", hour]) mark_period(events, "keep-hourly", day * 24 + hour)
    mark_period(events, "keep-daily", day)
    mark_period(events, "keep-weekly", int(day / 7))
    mark_period(events, "keep-monthly", int(day / 28))
    mark_period(events, "keep-yearly", 0)
}

# Returns how fast the events, each followed by ";", use up a key such as keep-daily: the number of its periods in a
# year. A key counts only the periods that have a backup (prune_mark_backup_group in PVE::Storage).
function count_periods(events, key,    list, i, runs, day) {
    if (IsCounted[events]++) return Periods[events, key]
    split("", HasRun)
    for (i = split(events, list, ";") - 1; i > 0; i--) {
        runs = parse_event(list[i])
        for (day = 0; day < 12 * 28; day++) {
            if (!IsChosen["month", int(day / 28)]) continue
            if (!IsChosen["day", day % 28] || !IsChosen["weekday", day % 7]) continue
            Periods[events, "keep-last"] += runs
            mark_day(events, day)
        }
    }
    return Periods[events, key]
}
