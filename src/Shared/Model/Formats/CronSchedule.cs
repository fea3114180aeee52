using System.Diagnostics.CodeAnalysis;
using Cronos;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>A cron expression of five fields, or a name such as <c>@daily</c>, in a time zone.</summary>
public sealed class CronSchedule
{
    private const int MaxLength = 200;
    private const int MaxDaysBack = 40 * 365;
    private const string Form = "expected five fields (minute, hour, day, month, weekday) as in '0 3 * * *', or a name such as @daily";
    private const string NoSeconds = "a schedule has no seconds, and comes at most once a minute";

    private readonly CronExpression[] alternatives;
    private readonly TimeZoneInfo zone;

    private CronSchedule(CronExpression[] alternatives, TimeZoneInfo zone) => (this.alternatives, this.zone) = (alternatives, zone);

    /// <summary>Whether this host has the database of time zones.</summary>
    public static bool HostHasZones => TimeZoneInfo.TryFindSystemTimeZoneById("Europe/London", out _);

    /// <param name="zone">A name such as <c>Europe/Berlin</c>; null: UTC.</param>
    /// <param name="error">A sentence for the user.</param>
    public static bool TryParse(
        string text, string? zone, [NotNullWhen(true)] out CronSchedule? schedule, [NotNullWhen(false)] out string? error)
    {
        (schedule, error) = (null, null);
        try
        {
            schedule = new(Parse(text), zone is null ? TimeZoneInfo.Utc : FindZone(zone));
            return true;
        }
        catch (FormatException e)
        {
            error = e.Message;
            return false;
        }
    }

    /// <summary>The first time after the given one; null if the schedule has no later time.</summary>
    public DateTimeOffset? Next(DateTimeOffset after) => alternatives.Min(one => one.GetNextOccurrence(after, zone))?.ToUniversalTime();

    /// <summary>The last time from <paramref name="first"/> to <paramref name="until"/>. It bisects: years may lie between them.</summary>
    /// <param name="first">A time of the schedule.</param>
    public DateTimeOffset Last(DateTimeOffset first, DateTimeOffset until)
    {
        while (Next(first) is { } next && next <= until)
        {
            var middle = next + ((until - next) / 2);
            (first, until) = Next(middle) is { } later && later <= until ? (later, until) : (next, middle);
        }

        return first;
    }

    /// <summary>The last time up to the given one; null if there was none in the last decades.</summary>
    public DateTimeOffset? Previous(DateTimeOffset until)
    {
        for (var span = TimeSpan.FromHours(1); span.Days < MaxDaysBack; span *= 8)
        {
            if (Next(until - span) is { } first && first <= until)
                return Last(first, until);
        }

        return null;
    }

    /// <summary>A sentence for the user if this host does not know the zone; else null.</summary>
    public static string? CheckZone(string zone) => TryParse("@daily", zone, out _, out var error) ? null : error;

    private static CronExpression[] Parse(string text)
    {
        if (text.Length > MaxLength)
            throw new FormatException($"the schedule is longer than {MaxLength} characters");
        string[] texts = text.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries) switch
        {
            [var first, ..] when first.Split('=') is ["CRON_TZ" or "TZ", var name] =>
                throw new FormatException($"invalid schedule '{text}': remove {first}, and give the schedule the zone {name} instead"),
            [['@', ..] name] when !name.Equals("@every_second", StringComparison.OrdinalIgnoreCase) => [name],

            // With both a day and a weekday, cron runs when either matches. Cronos would wait until both do.
            [var minute, var hour, [not ('*' or '?'), ..] day, var month, [not ('*' or '?'), ..] weekday] =>
                [$"{minute} {hour} {day} {month} *", $"{minute} {hour} * {month} {weekday}"],
            { Length: 5 } => [text],
            { Length: 6 } or [['@', ..]] => throw new FormatException($"invalid schedule '{text}': {NoSeconds}; {Form}"),
            _ => throw new FormatException($"invalid schedule '{text}': {Form}"),
        };
        try
        {
            var parsed = Array.ConvertAll(texts, one => CronExpression.Parse(one));
            return parsed.Any(one => one.GetNextOccurrence(DateTime.UnixEpoch) is not null)
                ? parsed
                : throw new FormatException($"the schedule '{text}' names a day that does not exist");
        }
        catch (CronFormatException e)
        {
            var reason = e.Message.Replace("The given cron expression has an invalid format. ", "", StringComparison.Ordinal).TrimEnd('.');
            throw new FormatException($"invalid schedule '{text}': {(texts[0].StartsWith('@') ? Form : reason)}", e);
        }
        catch (MissingSeedException e)
        {
            throw new FormatException($"invalid schedule '{text}': H is not supported, use a number", e);
        }
    }

    /// <summary>
    /// Takes only names that mean the same on every host. <c>localtime</c> does not, and neither does a name in other letter case, which
    /// the framework finds only while it has the zone in its cache.
    /// </summary>
    private static TimeZoneInfo FindZone(string name) =>
        name.Length <= MaxLength && name != "localtime" && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '/' or '_' or '+' or '-')
        && TimeZoneInfo.TryFindSystemTimeZoneById(name, out var found)
        && (found.Id == name || found.Id == "UTC" || !found.Id.Equals(name, StringComparison.OrdinalIgnoreCase))
            ? found
            : throw new FormatException($"unknown time zone '{name}': use a name such as Europe/Berlin, and install the package tzdata"
                + (HostHasZones ? ", or tzdata-legacy for a former name such as US/Eastern" : ""));
}
