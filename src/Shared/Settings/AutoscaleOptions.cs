using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Validation;
using Orchestrator.Shared.Volumes;
using Key = Orchestrator.Shared.Settings.SettingKey<Orchestrator.Shared.Model.AutoscaleConfig>;

namespace Orchestrator.Shared.Settings;

/// <summary>The keys of <c>x-orch.autoscale</c>.</summary>
public static class AutoscaleOptions
{
    private static readonly TimeSpan MaxTime = TimeSpan.FromHours(24);

    // The sign is needed, because "cpu: 1" could mean one CPU.
    private static readonly SettingSyntax<int?> Percent = new(
        SettingShape.Text, "a whole percentage from 1% to 100%, such as 70%",
        text => text.EndsWith('%') && Percentage.ParseInteger(text) is > 0 and var percent ? percent : null, n => $"{n}%")
    {
        Placeholder = "percent",
    };

    private static readonly SettingSyntax<string?> Memory = SettingSyntax.Text("a whole percentage from 1% to 100% or a size, such as 512m")
        with { Parse = text => Percent.IsValid(text) || ParseSize(text) is not null ? text : null };

    private static readonly SettingSyntax<int?> Rate = new(
        SettingShape.Text, "a whole number of requests a second, such as 100/s",
        text => ParsePositive(text is [.. var number, '/', 's'] ? number : text), n => $"{n}/s") { Placeholder = "rate" };

    private static readonly SettingSyntax<string?> Command = SettingSyntax.Text("a string or a list of strings") with
    {
        Shape = SettingShape.Command, Placeholder = "command",
        Explain = (subject, text) => string.IsNullOrWhiteSpace(text) || !IsProgram(VolumeLabels.ParseCommand(text))
            ? $"{subject} is empty"
            : null,
    };

    private static readonly SettingSyntax<IReadOnlyList<AutoscaleWindow>?> Windows =
        new(SettingShape.Mappings, "a list of mappings with from, to and min", ParseWindows, FormatWindows) { Placeholder = "json" };

    public static ServiceSetting<AutoscaleConfig> Table { get; } = new(
    [
        Key.Mapping("autoscale"),
        Key.Create("autoscale.min", SettingSyntax.Count(0), c => Saturate(c.Min), (c, v) => c with { Min = (ulong?)v },
            "the minimum number of replicas; 1 by default. "
            + "With 0, the service stops until a request, its metric or its schedule needs it."),
        Key.Create("autoscale.max", SettingSyntax.Count(1, (int)ServiceSpecValidation.MaxTasks) with { Parse = ParsePositive },
            c => Saturate(c.Max), (c, v) => c with { Max = (ulong)(v ?? 0) }, "the maximum number of replicas") with { IsRequired = true },
        Key.Create("autoscale.cpu", Percent, c => c.Cpu, (c, v) => c with { Cpu = v },
            "the target CPU usage per replica, such as `70%` of its reservation, else of its limit, else of one CPU")
                with { IsRemovable = true },
        Key.Create("autoscale.memory", Memory, c => c.MemoryBytes is { } bytes ? ByteSize.Format(bytes) : c.Memory?.ToString(@"0\%"),
            (c, v) => c with { Memory = Percent.Parse(v ?? ""), MemoryBytes = ParseSize(v) },
            "the target memory usage per replica: a size, or a percentage of its reservation, else of its limit")
                with { IsRemovable = true },
        Key.Create("autoscale.requests", Rate, c => c.Requests, (c, v) => c with { Requests = v },
            "the target requests per second for each replica, through the service's routes") with { IsRemovable = true },
        Key.Mapping("autoscale.metric"),
        Key.Create("autoscale.metric.service", SettingSyntax.Text(), c => c.Metric?.Service, (c, v) => With(c, m => m with { Service = v }),
            "the service of the stack in whose task the metric's command runs; by default this service") with { IsRemovable = true },
        Key.Create("autoscale.metric.command", Command, c => c.Metric?.Command,
            (c, v) => v is null ? c with { Metric = null } : With(c, m => m with { Command = v }),
            "a command that prints one number, such as the length of a queue") with { IsRemovable = true },
        Key.Create("autoscale.metric.target", SettingSyntax.Count(1), c => c.Metric?.Target, (c, v) => With(c, m => m with { Target = v }),
            "the part of the metric's number for each replica"),
        Key.Create("autoscale.schedule", Windows, c => c.Schedule, (c, v) => c with { Schedule = v is [] ? null : v },
            "the times with a higher minimum, each with `from`, `to` and `min`") with { IsRemovable = true },
        new("autoscale.schedule.from", ScheduleOptions.Cron),
        new("autoscale.schedule.to", ScheduleOptions.Cron),
        new("autoscale.schedule.min", SettingSyntax.Count(1)),
        new("autoscale.schedule.zone", ScheduleOptions.Zone),
        Key.Create("autoscale.cooldown", Time(1), c => c.Cooldown, (c, v) => c with { Cooldown = v },
            "how long the load must stay lower before replicas are removed; 2 minutes by default"),
        Key.Create("autoscale.warmup", Time(0), c => c.Warmup, (c, v) => c with { Warmup = v },
            "how long a new task's CPU and memory usage cannot trigger a scale-up; 15 seconds by default"),
    ])
    {
        Noun = "autoscaling", Blank = new(), Strict = ["min", "cpu", "memory", "requests", "cooldown", "warmup"],
        Own = spec => spec.Orch?.Autoscale,
        WithOwn = (spec, config) => spec with { Orch = (spec.Orch ?? new()) with { Autoscale = config } },
    };

    /// <summary>Null if the service is not autoscaled.</summary>
    public static AutoscaleConfig? Effective(ServiceSpec spec) =>
        spec.Mode is { IsGlobal: false, IsJob: false } ? Table.Effective(spec) : null;

    /// <summary>In whole minutes if that is exact, and otherwise in seconds.</summary>
    public static string Format(TimeSpan time) => time.Ticks > 0 && time.Ticks % TimeSpan.TicksPerMinute == 0
        ? string.Create(CultureInfo.InvariantCulture, $"{time.TotalMinutes:0}m")
        : string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.#######}s");

    private static SettingSyntax<TimeSpan?> Time(int minSeconds) =>
        SettingSyntax.Duration($"a duration from {minSeconds}s to 24h", time => time?.TotalSeconds >= minSeconds && time <= MaxTime)
            with { Format = time => Format(time!.Value) };

    private static bool IsProgram(IReadOnlyList<string>? words) => words is [{ Length: > 0 }, ..] && words.All(word => word is not null);

    private static AutoscaleConfig With(AutoscaleConfig config, Func<AutoscaleMetric, AutoscaleMetric> change) =>
        config with { Metric = change(config.Metric ?? new()) is var metric && metric != new AutoscaleMetric() ? metric : null };

    private static List<AutoscaleWindow>? ParseWindows(string text) =>
        SettingItems.Parse(text) is { } items && items.TrueForAll(item => item.Keys.All(key => key is "from" or "to" or "min" or "zone"))
            ? items.ConvertAll(item => new AutoscaleWindow
            {
                From = item.GetValueOrDefault("from"), To = item.GetValueOrDefault("to"), Zone = item.GetValueOrDefault("zone"),
                Min = SettingSyntax.ParseCount(item.GetValueOrDefault("min", "")),
            })
            : null;

    private static string FormatWindows(IReadOnlyList<AutoscaleWindow>? windows) => SettingItems.Format(windows!.Select(window =>
        new Dictionary<string, string>
        {
            ["from"] = $"{window?.From}", ["to"] = $"{window?.To}", ["min"] = $"{window?.Min}", ["zone"] = $"{window?.Zone}",
        }.Where(pair => pair.Value.Length > 0).ToDictionary(StringComparer.Ordinal)));

    private static int? Saturate(ulong? count) => count is { } value ? int.CreateSaturating(value) : null;

    private static int? ParsePositive(string text) => SettingSyntax.ParseCount(text) is > 0 and var count ? count : null;

    /// <summary>A number without a unit could be meant as a percentage.</summary>
    private static long? ParseSize(string? text) =>
        text is [.., > '9'] && ByteSize.Parse(text, "a size", out _) is > 0 and var n ? n : null;
}
