using System.Globalization;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Validation;
using Key = Orchestrator.Shared.Model.Settings.SettingKey<Orchestrator.Shared.Model.AutoscaleConfig>;

namespace Orchestrator.Shared.Model.Settings;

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

    public static ServiceSetting<AutoscaleConfig> Table { get; } = new(
    [
        Key.Mapping("autoscale", "[scales the replicas with the load](autoscaling.md)"),
        Key.Create("autoscale.min", SettingSyntax.Count(0), c => Saturate(c.Min), (c, v) => c with { Min = (ulong?)v },
            "the minimum number of replicas; 1 by default. With 0, a routed service stops while it has no requests."),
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

    private static int? Saturate(ulong? count) => count is { } value ? int.CreateSaturating(value) : null;

    private static int? ParsePositive(string text) => SettingSyntax.ParseCount(text) is > 0 and var count ? count : null;

    /// <summary>A number without a unit could be meant as a percentage.</summary>
    private static long? ParseSize(string? text) =>
        text is [.., > '9'] && ByteSize.Parse(text, "a size", out _) is > 0 and var n ? n : null;
}
