using System.Diagnostics.CodeAnalysis;
using System.Security;
using Cronos;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>A cron expression of five fields, or a name such as <c>@daily</c>, in a time zone.</summary>
public sealed class CronSchedule
{
    private const int MaxLength = 200;
    private const string Form = "expected five fields (minute, hour, day, month, weekday) as in '0 3 * * *', or a name such as @daily";

    private readonly CronExpression[] alternatives;
    private readonly TimeZoneInfo zone;

    private CronSchedule(CronExpression[] alternatives, TimeZoneInfo zone) => (this.alternatives, this.zone) = (alternatives, zone);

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

    private static CronExpression[] Parse(string text)
    {
        if (text.Length > MaxLength)
            throw new FormatException($"the schedule is longer than {MaxLength} characters");
        string[] texts = text.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries) switch
        {
            [['@', ..] name] when !name.Equals("@every_second", StringComparison.OrdinalIgnoreCase) => [name],

            // With both a day and a weekday, cron runs when either matches. Cronos would wait until both do.
            [var minute, var hour, [not ('*' or '?'), ..] day, var month, [not ('*' or '?'), ..] weekday] =>
                [$"{minute} {hour} {day} {month} *", $"{minute} {hour} * {month} {weekday}"],
            { Length: 5 } => [text],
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

    private static TimeZoneInfo FindZone(string name)
    {
        try
        {
            return TimeZoneInfo.FindSystemTimeZoneById(name);
        }
        catch (Exception e) when (e is TimeZoneNotFoundException or InvalidTimeZoneException or SecurityException)
        {
            throw new FormatException($"unknown time zone '{name}': use a name such as Europe/Berlin, and install the package tzdata", e);
        }
    }
}
