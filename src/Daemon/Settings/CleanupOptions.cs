using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Engine;

namespace Orchestrator.Daemon.Settings;

/// <summary>The settings below <c>cleanup</c>. The marks are texts such as <c>85%</c>; empty: not given.</summary>
public sealed record CleanupOptions
{
    private const string HighFlag = "--cleanup-high-mark", LowFlag = "--cleanup-low-mark", AgeFlag = "--cleanup-min-age";

    /// <summary>A client needs a moment between its pull and its create.</summary>
    private static readonly TimeSpan MinAgeLimit = TimeSpan.FromSeconds(5);

    private bool IsEnabled { get; init; } = true;
    private string High { get; init; } = "";
    private string Low { get; init; } = "";
    private TimeSpan? MinAge { get; init; }

    internal static IEnumerable<DaemonSetting> Settings =>
    [
        new("--cleanup", "cleanup.enabled", SettingKind.Switch, "Remove unused images and build cache when the disk fills (default true)",
            (o, v) => o with { Cleanup = o.Cleanup with { IsEnabled = v[0] == "true" } }) { IsLive = true },
        new(HighFlag, "cleanup.high-mark", SettingKind.Text,
            $"Disk usage of the data root at which the clean-up starts (default {CleanupMarks.DefaultHigh}%)",
            (o, v) => o with { Cleanup = o.Cleanup with { High = v[0] } }) { HelpName = "percent", IsLive = true },
        new(LowFlag, "cleanup.low-mark", SettingKind.Text,
            $"Disk usage at which the clean-up stops (default {CleanupMarks.DefaultGap}% below the high mark)",
            (o, v) => o with { Cleanup = o.Cleanup with { Low = v[0] } }) { HelpName = "percent", IsLive = true },
        new(AgeFlag, "cleanup.min-age", SettingKind.Duration, "Minimum time since last use before the clean-up removes data (default 2m)",
            (o, v) => o with { Cleanup = o.Cleanup with { MinAge = GoDuration.Parse(v[0]) } }) { HelpName = "duration", IsLive = true },
    ];

    /// <inheritdoc cref="EngineSettings.Cleanup"/>
    internal CleanupMarks? Marks =>
        IsEnabled ? new() { High = Read(High), Low = Read(Low), MinAge = MinAge ?? new CleanupMarks().MinAge } : null;

    internal IEnumerable<Problem> Check()
    {
        foreach (var (flag, text) in new[] { (HighFlag, High), (LowFlag, Low) })
        {
            if (text.Length > 0 && Read(text) is not (> 0 and < 100))
                yield return new(flag, $"'{text}' is not a percentage from 1% to 99%");
        }

        if (Read(Low) >= Read(High))
            yield return new(LowFlag, $"'{Low}' must be below the high mark of {High}");
        if (MinAge < MinAgeLimit)
            yield return new(AgeFlag, "must be at least 5s");
    }

    private static int? Read(string text) => text.Length > 0 ? Percentage.ParseInteger(text) : null;
}
